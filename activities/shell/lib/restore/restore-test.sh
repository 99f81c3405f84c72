# Restores a snapshot under $SCRATCH_DIR, starts an isolated etcd on it, and compares its hash with a live member's.
# uses: etcd-snapshot etcd-isolated etcd-backup

# The hash and compaction revision of a live member, and its URL.
declare LIVE_HASH LIVE_COMPACTION LIVE_MEMBER_URL
# The same for the restored data.
declare RESTORED_HASH RESTORED_COMPACTION
# Why the snapshot was not tested, or empty.
declare UNTESTED_REASON

# Prints why this node cannot run the test, or nothing.
# Arguments: SNAPSHOT_BYTES
restore_test::check_resources() {
    local memory spare disk=$(($1 + 268435456)) needed=$(($1 + 536870912))
    memory=$(awk '$1 == "MemAvailable:" { printf "%.0f\n", $2 * 1024 }' "$ROOT/proc/meminfo") || :
    spare=$(backup::spare_bytes)
    if [ "$spare" -lt "$disk" ]; then
        echo "it needs $((disk >> 20)) MiB of disk space on $NODE, and $((spare >> 20)) MiB can be spared"
    elif [ "${memory:-0}" -lt "$needed" ]; then
        echo "it needs $((needed >> 20)) MiB of memory on $NODE, and $((${memory:-0} >> 20)) MiB are available"
    fi
}

# Prints the hash and the compaction revision in etcdctl's output.
# Arguments: FILE
restore_test::parse_hash() {
    jq -ner 'input[0].HashKV | "\(.hash // 0) \(.compact_revision)"' "$1"
}

# Call this right after the snapshot, before a compaction passes its revision. Sets LIVE_HASH, LIVE_COMPACTION and
# LIVE_MEMBER_URL. WITNESS is another member's client URL, or empty.
# Arguments: WITNESS
restore_test::read_live_hash() {
    local ETCD_ENDPOINTS
    for ETCD_ENDPOINTS in ${1:+"$1"} ''; do
        LIVE_MEMBER_URL=${ETCD_ENDPOINTS:-$ETCD_URL}
        if platform::exec_in_etcd 600 etcdctl --command-timeout=590s -w json endpoint hashkv \
            "--rev=$SNAPSHOT_REVISION" \
            >"$WORK_DIR/live" 2>"$WORK_DIR/live-error" &&
            read -r LIVE_HASH LIVE_COMPACTION < <(restore_test::parse_hash "$WORK_DIR/live"); then
            return 0
        fi
    done
    return 1
}

# Sets RESTORED_HASH and RESTORED_COMPACTION.
restore_test::read_restored_hash() {
    isolated_etcd::query 600 endpoint hashkv "--rev=$SNAPSHOT_REVISION" -w json
    read -r RESTORED_HASH RESTORED_COMPACTION < <(restore_test::parse_hash "$WORK_DIR/answer") ||
        cpr::fail 'the temporary etcd returned no hash'
}

# Exits if the test fails. Sets UNTESTED_REASON if the hashes are not comparable.
# Arguments: SNAPSHOT
restore_test::run() {
    local tool=etcdutl code=0
    # Also for isolated_etcd::start and isolated_etcd::query.
    FAILURE_PREFIX='the restore test failed: '
    # The kernel must kill this etcd before any other process.
    echo 1000 2>/dev/null >/proc/self/oom_score_adj || :
    PRIORITY_WRAPPER=(sh -c 'echo 1000 >/proc/self/oom_score_adj; exec "$@"' sh "${PRIORITY_WRAPPER[@]}")
    platform::run_etcd_tool 10 etcdutl version >/dev/null 2>&1 || code=$?
    # Many etcd 3.5 images have only etcdctl.
    if [ "$code" = 127 ]; then
        tool=etcdctl
    fi
    platform::run_etcd_tool 1500 "$tool" snapshot restore "$SCRATCH_DIR_FOR_TOOLS/${1##*/}" \
        --data-dir "$SCRATCH_DIR_FOR_TOOLS/restored" >/dev/null ||
        cpr::fail "$tool snapshot restore: $(cpr::last_error)"
    isolated_etcd::start 'the restored data' restored
    restore_test::read_restored_hash
    # The hash covers the history since the last compaction, and the live member may have compacted since the snapshot.
    if [ "$RESTORED_COMPACTION" -lt "$LIVE_COMPACTION" ]; then
        isolated_etcd::query 600 compaction "$LIVE_COMPACTION" --physical
        restore_test::read_restored_hash
    fi
    isolated_etcd::stop
    rm -rf "$SCRATCH_DIR/restored"
    if [ "$RESTORED_COMPACTION" != "$LIVE_COMPACTION" ]; then
        UNTESTED_REASON='etcd was compacted during the comparison'
    elif [ "$RESTORED_HASH" != "$LIVE_HASH" ]; then
        cpr::fail "at revision $SNAPSHOT_REVISION, the restored data has the hash $RESTORED_HASH, and the live member at $LIVE_MEMBER_URL has $LIVE_HASH"
    fi
}
