# prepare-restore.sh NODE survivor|copy|database|snapshot PATH IDENTITY REVISION RAISED PEER_URL [CORRUPT]: takes a
# snapshot, restores it next to the old data, and verifies that the result accepts writes. Nothing is stopped.
# IDENTITY: the source's cluster ID, a member that a database lists, or a snapshot's trailer.
# CORRUPT: the approvers have accepted data with that alarm.
# uses: container etcd-gateway etcd-member ask-together etcd-probe etcd-membership etcd-stop api-server etcd-quorum etcd-tools etcd-tools-pod etcd-files etcd-snapshot etcd-compatibility etcd-isolated
node=$1 way=$2 source=$root$3 identity=$4 at_least=$5 raised=$6 peer_url=$7 accepted_alarm=${8:-}
expect_node "$node"
lock_etcd_data
make_run_dir
before_failing() { end_tools; }
report() { # CHANGED
    end_tools
    say changed "$1"
    say revision "$(fact_of revision <"$prepared/record")"
    say cluster "$(fact_of cluster <"$prepared/record")"
    say disarmed "$(fact_of disarmed <"$prepared/record")"
    end ok
}
if grep -qsxF "of $*" "$prepared/record"; then report no; fi
! has_started || precondition 'this run has already restored different data on this node'

rm -rf "$prepared" "$run_dir/.snapshot.new" "$data/.cpr-snapshot-$CPR_RUN".*
find_tools
find_restore_tool
place=$data/.cpr-snapshot-$CPR_RUN.$CPR_NONCE
inside=$(path_for_tools "$place") name=${etcd_flag[name]:-$node}
remove_on_exit "$place"
mkdir -p "$place" "$aside"
snapshot=$place/snapshot.db

from_survivor() {
    # A member that was restarted in the meantime does not respond, and `snapshot save` would wait indefinitely.
    probe_member 4 status
    member_responded status || precondition 'the local member no longer responds'
    [ "$(responding_cluster)" = "$identity" ] || precondition "the local member does not belong to cluster $identity"
    in_tools 600 etcdctl snapshot save "$inside/snapshot.db" >/dev/null || end_with unknown "etcdctl snapshot save failed: $(last_error)"
}
# The database lacks the latest writes in the WAL, so etcd replays a copy.
from_copy() {
    mkdir "$place/copy"
    cp -aLT --reflink=auto "$source" "$place/copy/member"
    [ "$(log_facts "$place/copy/member" | fact_of cluster)" = "$identity" ] || precondition "${source#"$root"} does not belong to cluster $identity"
    start_isolated "a copy of ${source#"$root"}" copy --force-new-cluster
    ask_isolated 600 snapshot save snapshot.db
    stop_isolated
    rm -rf "$place/copy"
}
# A snapshot is a database file followed by its SHA-256.
from_database() {
    cp -L --reflink=auto "$source/snap/db" "$snapshot"
    [[ $(database_facts "$snapshot") == *"listed $identity "* ]] || precondition "the database in ${source#"$root"} does not list member $identity"
    openssl dgst -sha256 -binary "$snapshot" >"$work/trailer"
    cat "$work/trailer" >>"$snapshot"
}
from_snapshot() {
    cp -L --reflink=auto "$source" "$snapshot"
    [ "$(trailer_of "$snapshot")" = "$identity" ] || precondition "${source#"$root"} is not the approved snapshot"
}
case $way in
survivor) from_survivor ;;
copy) from_copy ;;
database) from_database ;;
snapshot) from_snapshot ;;
*) fail "'$way' is not a valid restore source" ;;
esac

verify_snapshot "$snapshot" "$inside/snapshot.db" in_tools
[ "$trailer" = yes ] || fail 'the integrity trailer of the snapshot does not match'
[ "$pages" = yes ] || fail "the snapshot failed the page integrity check: $(last_error "$work/pages-error")"
[ "$revision" -ge "$at_least" ] || precondition "the snapshot is at revision $revision, but the plan requires at least $at_least"
alarms=$(database_facts "$snapshot" | sed -n 's/^alarm //p' | sort -u | paste -sd, -)
[[ $alarms != *CORRUPT* || $accepted_alarm = CORRUPT ]] || precondition 'the data has the CORRUPT alarm, which the plan did not mention'
# The member's own directory is what the API servers last used. An arbiter has no API server to compare with.
if [ "$source" != "$member" ] && [ -e "$api_manifest" ]; then
    required_keys "$snapshot" | cut -d' ' -f2 | sort >"$work/required"
    missing=$(configured_keys | comm -13 - "$work/required" | paste -sd' ' -)
    [ -z "$missing" ] || precondition "the data is encrypted with keys that the API server does not have: $missing"
    [ "$(release_of "$snapshot")" != other ] || precondition 'the data is from a different release than the static pods of this master'
fi

# etcd counts from the newest key, which may be older than the newest compaction.
in_tools 900 "$restore_tool" snapshot restore "$inside/snapshot.db" --data-dir "$inside/restored" --name "$name" \
    --initial-cluster "$name=$peer_url" --initial-advertise-peer-urls "$peer_url" --initial-cluster-token "cpr-$CPR_RUN-$CPR_NONCE" \
    --bump-revision $((raised - newest_key)) --mark-compacted >/dev/null || fail "$restore_tool snapshot restore failed: $(last_error)"
database=$place/restored/member/snap/db
if [ "$way" = snapshot ]; then rm "$snapshot"
else
    mv -fT "$snapshot" "$run_dir/.snapshot.new"
    sync "$run_dir/.snapshot.new"
fi

# Alarms are stored in the database and survive a restore. Without writes, the API would stay unusable.
field_of() { sed -n "s/^\"$1\" : //p" "$work/answer" | awk 'NR == 1'; }
if [ "$platform" = kubeadm ]; then
    quota_setting=--quota-backend-bytes quota=${etcd_flag[quota-backend-bytes]:-0}
    # 0 is etcd's default, and a negative value disables the quota.
    case $quota in 0) quota=2147483648 ;; *[!0-9]*) quota='' ;; esac
else
    quota_setting=ETCD_QUOTA_BACKEND_BYTES
    quota=$(jq -r --arg name $quota_setting '.spec.containers[] | select(.name == "etcd") | .env[] | select(.name == $name) | .value' "$(any_manifest)" || :)
fi
fills_quota() { [ -n "$quota" ] && [ "$1" -ge $((quota * $2 / 100)) ]; } # BYTES PERCENT
free_space() {
    local used free
    ask_isolated 600 compaction "$(field_of Revision)" --physical
    # bbolt counts freed pages only after its next commit.
    ask_isolated 10 put /cpr-restore-probe "$CPR_RUN"
    sleep 1
    ask_isolated 10 endpoint status -w json
    used=$(jq -ner 'input[0].Status.dbSizeInUse' "$work/answer") free=$(free_bytes "$data")
    [ "$free" -gt $((used + used / 5)) ] || fail "the restored data must be defragmented, which needs $((used + used / 5)) bytes; ${data#"$root"} has $free free"
    ask_isolated 840 defrag
    ask_isolated 10 endpoint status -w fields
    ! fills_quota "$(field_of DBSize)" 95 ||
        fail "live objects alone use $(field_of DBSize) bytes of the $quota byte quota. Raise $quota_setting in ${manifest#"$root"} on every master, then retry"
}
start_isolated 'the restored data' restored --name "$name"
[ -z "$alarms" ] || ask_isolated 10 alarm disarm
ask_isolated 30 put /cpr-restore-probe "$CPR_RUN" -w fields
[ "$(field_of Revision)" -gt "$raised" ] || fail "$restore_tool did not bump the revision"
printf -v restored_cluster %x "$(field_of ClusterID)"
if [[ $alarms == *NOSPACE* ]] || fills_quota "$(stat -c %s "$database")" 85; then free_space; fi
ask_isolated 30 del /cpr-restore-probe
for prefix in /kubernetes.io /registry; do
    ask_isolated 30 get $prefix/operator.openshift.io/etcds/cluster --print-value-only
    jq -r '.status.nodeStatuses[]? | "\(.nodeName) \(.currentRevision // 0) \(.targetRevision // 0)"' "$work/answer" >>"$work/pods"
done
stop_isolated

[ "$platform" = kubeadm ] || remember pods "$(<"$work/pods")"
printf '%s\n' "of $*" "revision $revision" "disarmed $alarms" "cluster $restored_cluster" >"$place/restored/record"
[ "$way" = snapshot ] || mv -T --backup=numbered "$run_dir/.snapshot.new" "$run_dir/snapshot.db"
sync -f "$data"
mv -T "$place/restored" "$prepared"
sync "$aside" "$run_dir"
note "prepared a restore of revision $revision in ${prepared#"$root"}"
report yes
