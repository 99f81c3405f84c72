# back-up-etcd.sh NODE CLUSTER OWN test|test-or-fail|untested [WITNESS]: takes a snapshot through the local member OWN,
# tests it against the member at the client URL WITNESS, and sends it in a tar archive with the control plane's files.
# Leaves nothing behind. test-or-fail: fail if the hashes are not comparable, so that the backup is taken again.
# uses: container etcd-gateway etcd-member ask-together etcd-probe etcd-membership api-server etcd-tools etcd-files etcd-empty etcd-snapshot etcd-isolated etcd-backup backup-resources restore-test
node=$1 cluster=$2 own=$3 mode=$4 witness=${5:-}
expect_node "$node"
lock_backups 30 || end_with busy 'another backup is running on this node'
require_backup_manifests
find_member "$node"
expect_member "$cluster" "$own"
find_scratch
[ "$(stat -fc %T "${place%/*}")" != tmpfs ] || precondition "${inside%/*} is in memory, so it cannot hold a snapshot"
rm -rf "$place"
remove_on_exit "$place"
stamp=$(date +%F_%H%M%S)
snapshot=$place/snapshot_$stamp.db archive=$place/static_kuberesources_$stamp.tar.gz
mkdir "$place"

# Without a terminal, only a failed write shows that the worker has given up, for example to make way for a recovery.
end_descendants() { # PID
    local child children=()
    read -ra children <"/proc/$1/task/$1/children" || :
    for child in "${children[@]}"; do [ "$child" = "$BASHPID" ] || { end_descendants "$child"; kill "$child" || :; }; done
}
watch_connection() {
    trap '' PIPE
    while [ -d "$work" ]; do
        printf '\n' >&3 || { end_descendants $$; rm -rf "$place"; return; }
        sleep 1 3>&- 8>&-
    done
}
watch_connection >/dev/null 2>&1 4>&- & watcher=$!
progress() { printf '@@cpr-progress %s %s\n' "$CPR_NONCE" "$1" >&3; }

progress 'saving the snapshot'
read_gently
[ "$platform" != kubeadm ] || link_tools "$shell" || end_with unknown "could not run etcdctl from the etcd container: $(last_error)"
in_tools 1500 etcdctl snapshot save "$inside/${snapshot##*/}" >/dev/null || end_with unknown "etcdctl snapshot save failed: $(last_error)"
chmod 600 "$snapshot"
# The worker checks the trailer, and so does the restore test.
check_pages "$snapshot" "$inside/${snapshot##*/}" in_tools
[ "$pages" != no ] || fail "the snapshot failed the page integrity check: $(last_error "$work/pages-error")"
[ "$revision" != 0 ] || fail "the revision of the snapshot is unknown: $(last_error "$work/pages-error")"
# Backups of an empty cluster would displace the good ones.
! is_empty_database "$snapshot" || precondition "etcd has none of kubeadm's objects, so it has lost its data"
# After the snapshot, so that it has every encryption key that the data needs.
archive_resources "$archive"

if [ "$pages" = unchecked ]; then untested=$(<"$work/pages-error")
elif [ "$mode" = untested ]; then untested=off
else untested=$(obstacle_to_test "$(stat -c %s "$snapshot")"); fi
if [ -z "$untested" ]; then
    progress 'testing the restore'
    began=$(date +%s%3N)
    if read_live_hash "$witness"; then
        gently
        test_restore
        renice -n 0 -p $$ >/dev/null 2>&1 || :
        say hash "$live_hash"
        say compared "$compared"
        say testMs "$(($(date +%s%3N) - began))"
    else untested="the live cluster returned no hash for revision $revision: $(last_error "$work/live-error")"; fi
    [ -z "$untested" ] || [ "$mode" != test-or-fail ] || end_with unknown "$untested"
fi
say untested "$untested"
say revision "$revision"
say encryptionKeys "$(configured_keys)"
say authorities "$(etcd_authorities)"

kill "$watcher"
wait "$watcher" || :
# A header for each file, their contents in blocks, and two empty blocks, in records of 20 blocks. With larger records,
# `age -d | tar -x` would end with a broken pipe, because tar does not read their padding.
blocks() { echo $((($(stat -c %s "$1") + 511) / 512)); }
records=$((($(blocks "$archive") + $(blocks "$snapshot") + 4 + 19) / 20))
begin_stream $((records * 10240))
tar -cf - --format=gnu -b 20 -C "$place" "${archive##*/}" "${snapshot##*/}" >&3
printf '\n' >&3
end ok
