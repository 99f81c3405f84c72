# back-up-etcd.sh NODE CLUSTER OWN test|test-or-fail|untested [WITNESS]: takes a snapshot through the local member OWN,
# tests it against the member at the client URL WITNESS, and sends it in a tar archive with the control plane's files.
# Leaves nothing behind. test-or-fail: fail if the hashes are not comparable, so that the backup is taken again.
# uses: etcd-membership etcd-empty restore-test

NODE=$1
cluster=$2
own=$3
mode=$4
witness=${5:-}
cpr::expect_node "$NODE"
backup::lock 30 || cpr::abort busy 'another backup is running on this node'
backup::require_manifests
etcd_unit::is_used || etcd::find_container "$NODE"
member::expect_identity "$cluster" "$own"
platform::find_backup_scratch
if [ "$(stat -fc %T "${SCRATCH_DIR%/*}")" = tmpfs ]; then
    cpr::refuse "${SCRATCH_DIR_FOR_TOOLS%/*} is in memory, so it cannot hold a snapshot"
fi
rm -rf "$SCRATCH_DIR"
cpr::remove_on_exit "$SCRATCH_DIR"
stamp=$(date +%F_%H%M%S)
snapshot=$SCRATCH_DIR/snapshot_$stamp.db
archive=$SCRATCH_DIR/static_kuberesources_$stamp.tar.gz
mkdir "$SCRATCH_DIR"

# Kills the descendants of a process, except the caller.
# Arguments: PID
kill_descendants() {
    local child children=()
    read -ra children <"/proc/$1/task/$1/children" || :
    for child in "${children[@]}"; do
        if [ "$child" != "$BASHPID" ]; then
            kill_descendants "$child"
            kill "$child" || :
        fi
    done
}

# Stops the backup when the connection is lost.
# Without a terminal, only a failed write shows that the worker has given up, for example to make way for a recovery.
watch_connection() {
    trap '' PIPE
    while [ -d "$WORK_DIR" ]; do
        printf '\n' >&3 || {
            kill_descendants $$
            rm -rf "$SCRATCH_DIR"
            return
        }
        sleep 1 3>&- 8>&-
    done
}

watch_connection >/dev/null 2>&1 4>&- &
watcher=$!

# Tells the worker which phase has begun.
# Arguments: MESSAGE
report_progress() {
    printf '@@cpr-progress %s %s\n' "$CPR_NONCE" "$1" >&3
}

report_progress 'saving the snapshot'
etcd::lower_io_priority
platform::use_running_etcd_tools ||
    cpr::abort unknown "could not run etcdctl from the etcd container: $(cpr::last_error)"
platform::run_etcd_tool 1500 etcdctl snapshot save "$SCRATCH_DIR_FOR_TOOLS/${snapshot##*/}" >/dev/null ||
    cpr::abort unknown "etcdctl snapshot save failed: $(cpr::last_error)"
chmod 600 "$snapshot"
# The worker checks the trailer, and so does the restore test.
snapshot::check_pages "$snapshot" "$SCRATCH_DIR_FOR_TOOLS/${snapshot##*/}" platform::run_etcd_tool
if [ "$SNAPSHOT_PAGES_OK" = no ]; then
    cpr::fail "the snapshot failed the page integrity check: $(cpr::last_error "$WORK_DIR/pages-error")"
fi
if [ "$SNAPSHOT_REVISION" = 0 ]; then
    cpr::fail "the revision of the snapshot is unknown: $(cpr::last_error "$WORK_DIR/pages-error")"
fi
# Backups of an empty cluster would displace the good ones.
if etcd::is_empty_database "$snapshot"; then
    cpr::refuse "etcd has none of kubeadm's objects, so it has lost its data"
fi
# After the snapshot, so that it has every encryption key that the data needs.
platform::archive_resources "$archive"

if [ "$SNAPSHOT_PAGES_OK" = unchecked ]; then
    UNTESTED_REASON=$(<"$WORK_DIR/pages-error")
elif [ "$mode" = untested ]; then
    UNTESTED_REASON=off
else
    UNTESTED_REASON=$(restore_test::check_resources "$(stat -c %s "$snapshot")")
fi
if [ -z "$UNTESTED_REASON" ]; then
    report_progress 'testing the restore'
    began=$(clock::milliseconds)
    if restore_test::read_live_hash "$witness"; then
        etcd::lower_priority
        restore_test::run "$snapshot"
        renice -n 0 -p $$ >/dev/null 2>&1 || :
        cpr::report hash "$LIVE_HASH"
        cpr::report compared "$LIVE_MEMBER_URL"
        cpr::report testMs "$(($(clock::milliseconds) - began))"
    else
        UNTESTED_REASON="the live cluster returned no hash for revision $SNAPSHOT_REVISION: $(cpr::last_error "$WORK_DIR/live-error")"
    fi
    if [ -n "$UNTESTED_REASON" ] && [ "$mode" = test-or-fail ]; then
        cpr::abort unknown "$UNTESTED_REASON"
    fi
fi
cpr::report untested "$UNTESTED_REASON"
cpr::report revision "$SNAPSHOT_REVISION"
cpr::report encryptionKeys "$(api_server::encryption_keys)"
cpr::report authorities "$(etcd::print_trusted_cas)"

kill "$watcher"
wait "$watcher" || :

# Prints a file's size in tar blocks.
# Arguments: FILE
count_blocks() {
    echo $((($(stat -c %s "$1") + 511) / 512))
}

# A header for each file, their contents in blocks, and two empty blocks, in records of 20 blocks. With larger records,
# `age -d | tar -x` would end with a broken pipe, because tar does not read their padding.
records=$((($(count_blocks "$archive") + $(count_blocks "$snapshot") + 4 + 19) / 20))
stream::begin $((records * 10240))
tar -cf - --format=gnu -b 20 -C "$SCRATCH_DIR" "${archive##*/}" "${snapshot##*/}" >&3
printf '\n' >&3
cpr::finish ok
