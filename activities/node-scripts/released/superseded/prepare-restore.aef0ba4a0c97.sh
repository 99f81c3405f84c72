# prepare-restore.sh NODE survivor|copy|snapshot PATH IDENTITY REVISION RAISED PEER_URL: takes the snapshot, and makes the data directory
# of a new cluster from it, beside the old one. Nothing is stopped. IDENTITY: the source's cluster, or a snapshot's trailer.
node=$1 way=$2 source=$root$3 identity=$4 at_least=$5 raised=$6 peer_url=$7
expect_node "$node"
lock
make_run_dir
before_failing() { end_tools; }
report() { # CHANGED
    end_tools
    say changed "$1"
    say revision "$(fact_of revision <"$prepared/record")"
    say cluster "$(fact_of cluster <"$prepared/record")"
    end ok
}
if grep -qsxF "of $*" "$prepared/record"; then report no; fi
! has_started || precondition 'this run has restored other data here already'

rm -rf "$prepared" "$data/.cpr-snapshot-$CPR_RUN".*
find_tools
place=$data/.cpr-snapshot-$CPR_RUN.$CPR_NONCE
inside=${place#"$root"} unfinished=$place
mkdir -p -m 700 "$place" "$aside"
last_words() { tail -n1 "$work/said" | cut -c1-300; }

from_survivor() {
    local cluster
    # One that was restarted meanwhile answers nobody, and `snapshot save` would wait for ever.
    cluster=$(ask_etcd localhost maintenance/status '{}' | jq -r .header.cluster_id) || precondition 'its member does not answer any more'
    [ "$(printf %x "$cluster")" = "$identity" ] || precondition "its member is not of cluster $identity"
    in_member 600 timeout 600 etcdctl snapshot save "$inside/snapshot.db" >"$work/said" 2>&1 ||
        end_with unknown "etcdctl took no snapshot: $(last_words)"
}
# The database alone lacks the newest writes of the log. The copy has no certificates and listens on sockets in a directory that only
# root can enter, so it reaches no old member, and nobody reaches it.
read -r -d '' start_copy <<'SH' || :
cd "$1" || exit
timeout 900 etcd --data-dir copy --force-new-cluster --quota-backend-bytes 68719476736 --listen-peer-urls unix://peer:0 \
    --listen-client-urls unix://client:0 --advertise-client-urls unix://client:0 >log 2>&1 &
etcd=$!
until etcdctl --endpoints unix://client:0 --command-timeout 2s get health >/dev/null 2>&1; do
    kill -0 $etcd 2>/dev/null || { grep -E 'panic|fatal' log | head -n1; exit 1; }
    sleep 1
done
timeout 600 etcdctl --endpoints unix://client:0 snapshot save snapshot.db
code=$?
kill $etcd
wait
exit $code
SH
from_copy() {
    mkdir "$place/copy"
    cp -aLT --reflink=auto "$source" "$place/copy/member"
    [ "$(log_facts "$place/copy/member" | fact_of cluster)" = "$identity" ] || precondition "${source#"$root"} is not of cluster $identity"
    in_member 1200 sh -c 'exec env -i PATH="$PATH" sh -c "$0" sh "$1"' "$start_copy" "$inside" >"$work/said" 2>&1 ||
        fail "the copy of ${source#"$root"} gave no snapshot: $(head -n1 "$work/said" | cut -c1-300)"
    rm -rf "$place/copy"
}
from_snapshot() {
    cp -L --reflink=auto "$source" "$place/snapshot.db"
    [ "$(trailer_of "$place/snapshot.db")" = "$identity" ] || precondition "${source#"$root"} is not the snapshot that was approved"
}
case $way in survivor | copy | snapshot) "from_$way" ;; *) fail "'$way' is no way to a snapshot" ;; esac

is_whole "$place/snapshot.db" || fail 'the integrity trailer of the snapshot does not match'
in_member 300 etcdutl snapshot status "$inside/snapshot.db" >"$work/said" 2>&1 || fail "a page of the snapshot fails its check: $(last_words)"
revision=$(database_facts "$place/snapshot.db" | fact_of revision 0)
[ "$revision" -ge "$at_least" ] || precondition "the snapshot has revision $revision, and the plan has promised $at_least"

# etcd counts from the newest key, which may be older than the newest compaction.
newest_key=$(sed -n 's/^[0-9a-f]*, \([0-9]*\), .*/\1/p' "$work/said")
in_member 900 etcdutl snapshot restore "$inside/snapshot.db" --data-dir "$inside/restored" --name "$node" \
    --initial-cluster "$node=$peer_url" --initial-advertise-peer-urls "$peer_url" --initial-cluster-token "cpr-$CPR_RUN-$CPR_NONCE" \
    --bump-revision $((raised - newest_key)) --mark-compacted >"$work/said" 2>&1 || fail "etcdutl restored nothing: $(last_words)"
[ "$(database_facts "$place/restored/member/snap/db" | fact_of revision 0)" -ge "$raised" ] || fail 'etcdutl has not raised the revision'
printf '%s\n' "of $*" "revision $revision" "cluster $(log_facts "$place/restored/member" | fact_of cluster)" >"$place/restored/record"

if [ "$way" != snapshot ]; then
    mv -fT "$place/snapshot.db" "$run_dir/.snapshot.new"
    sync "$run_dir/.snapshot.new"
    mv -T --backup=numbered "$run_dir/.snapshot.new" "$run_dir/snapshot.db"
fi
sync -f "$data"
mv -T "$place/restored" "$prepared"
sync "$aside" "$run_dir"
note "prepared a restore of revision $revision in ${prepared#"$root"}"
report yes
