# snapshot-etcd.sh NODE CLUSTER OWN REVISION: takes a snapshot through the local member OWN, verifies it, and stores it
# in the run's directory. REVISION is the highest revision of any healthy member beforehand. An existing snapshot from
# this run is checked against its record. If it is over an hour old it lacks recent writes, so it is kept and a new one
# is taken.
# uses: container etcd-member etcd-files etcd-snapshot
node=$1 cluster=$2 own=$3 floor=$4
expect_node "$node"
lock
[[ $floor =~ ^[0-9]{1,19}$ ]] || fail "'$floor' is not a valid revision"
make_run_dir
final=$run_dir/snapshot.db record=$run_dir/snapshot.record
report() { # CHANGED PLACED; the other values come from the record
    say changed "$1"
    say placed "$2"
    say path "${final#"$root"}"
    while IFS='=' read -r key value; do say "$key" "$value"; done <"$record"
    end ok
}
is_old() { [ $(($(stat -c %Y "$work") - $(stat -c %Y "$final"))) -gt 3600 ]; }
# Call only once a new snapshot exists: an hour-old snapshot is too old for a member removal, but far better than none.
set_old_aside() {
    local aged
    [ -e "$final" ] || return 0
    aged=$run_dir/snapshot-$(date -d "@$(stat -c %Y "$final")" +%Y%m%dT%H%M%SZ)
    [ ! -e "$record" ] || cp -p "$record" "$aged.record"
    mv -nT "$final" "$aged.db"
    [ ! -e "$final" ] || fail "${final#"$root"} is older than an hour and could not be renamed"
}
if [ -e "$final" ] && ! is_old; then
    gently
    [ -e "$record" ] && grep -qxF "sha256=$(hash_of "$final")" "$record" ||
        fail "${final#"$root"} failed verification: it does not match its record, so it was modified after it was taken"
    report no yes
fi

find_member "$node"
list_members
expect_member "$cluster" "$own"
gently
rm -rf "$data/.cpr-snapshot-$CPR_RUN".*
rm -f "$run_dir"/.snapshot.*
size=$(stat -c %s "$data/member/snap/db")
needed=$((size + size / 10 + 67108864))
room() { # DIRECTORY BYTES
    local free
    free=$(free_bytes "$1")
    [ "$free" -gt "$2" ] || fail "only $free bytes are free in ${1#"$root"}; a snapshot needs $2"
}
# The container must see the file. If etcd has its own small disk, the container's /tmp is on the node's main disk.
scratch=$data inside=$data_inside copies=no
if [ "$(stat -Lc %d "$data")" != "$(stat -Lc %d "$run_dir")" ]; then
    copies=yes
    room "$run_dir" "$needed"
    if [ "$(free_bytes "$data")" -le "$needed" ]; then
        pid=$(cri 8 inspect "$shell" | jq -ner 'input.info.pid | numbers') || runtime_failed
        scratch=$root/proc/$pid/root/tmp inside=/tmp
        rm -rf "$scratch"/.cpr-snapshot-*
        room "$run_dir" $((2 * needed))
    fi
fi
room "$scratch" "$needed"
place=$scratch/.cpr-snapshot-$CPR_RUN.$CPR_NONCE
unfinished=$place taken=$place/snapshot.db inside+=/${place##*/}/snapshot.db
mkdir "$place"

in_member 540 etcdctl snapshot save "$inside" >/dev/null || end_with unknown "etcdctl snapshot save failed: $(last_error)"
chmod 600 "$taken"
bytes=$(stat -c %s "$taken")
{ sync "$taken" && hash_of "$taken"; } >"$work/sum" 3>&- 4>&- & summing=$!
verify_snapshot "$taken" "$inside"
wait "$summing"
sum=$(<"$work/sum")
[ "$pages" = yes ] || say pagesError "$(last_error "$work/pages-error")"
printf '%s\n' "sha256=$sum" "bytes=$bytes" "trailer=$trailer" "pages=$pages" "revision=$revision" \
    "keys=$keys" "floor=$floor" >"$work/record"
if [ "$trailer" = no ] || [ "$pages" = no ] || [ "$revision" -lt "$floor" ]; then record=$work/record; report yes no; fi

if [ $copies = yes ]; then
    moved=$run_dir/.snapshot.$CPR_NONCE
    cp -p "$taken" "$moved"
    sync "$moved"
    cmp -s "$taken" "$moved" || fail 'the copy of the snapshot does not match the original'
    taken=$moved
fi
set_old_aside
# Write the record first, so that a snapshot under its final name always has one.
cat "$work/record" >"$record.new"
sync "$record.new"
mv -fT "$record.new" "$record"
mv -nT "$taken" "$final"
sync "$run_dir"
note "saved an etcd snapshot at revision $revision to ${final#"$root"}"
report yes yes
