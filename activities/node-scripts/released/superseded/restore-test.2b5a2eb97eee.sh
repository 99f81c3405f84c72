# Restores $snapshot under $place, starts an isolated etcd on it, and compares its hash with a live member's.

# Prints why this node cannot run the test, or nothing.
obstacle_to_test() { # BYTES: of the snapshot
    local memory spare disk=$(($1 + 268435456)) needed=$(($1 + 536870912))
    memory=$(awk '$1 == "MemAvailable:" { printf "%.0f\n", $2 * 1024 }' "$root/proc/meminfo") spare=$(spare_bytes)
    if [ "$spare" -lt "$disk" ]; then echo "it needs $((disk >> 20)) MiB of disk space on $node, and $((spare >> 20)) MiB can be spared"
    elif [ "${memory:-0}" -lt "$needed" ]; then echo "it needs $((needed >> 20)) MiB of memory on $node, and $((${memory:-0} >> 20)) MiB are available"; fi
}
hash_in() { jq -ner 'input[0].HashKV | "\(.hash // 0) \(.compact_revision)"' "$1"; } # FILE: the hash and the compaction revision

# Call this right after the snapshot, before a compaction passes its revision. Sets live_hash, live_compaction and compared.
read_live_hash() { # WITNESS: another member's client URL, or nothing
    local endpoints
    for endpoints in ${1:+"$1"} ''; do
        compared=${endpoints:-$etcd_url}
        in_member 600 etcdctl --command-timeout=590s -w json endpoint hashkv "--rev=$revision" >"$work/live" 2>"$work/live-error" &&
            read -r live_hash live_compaction < <(hash_in "$work/live") && return 0
    done
    return 1
}

test_failed() { end_with failed "the restore test failed: $1"; }
test_restore() { # sets untested if the hashes are not comparable
    local hash compaction tool=etcdutl code=0
    # Also for start_isolated and ask_isolated.
    fail() { test_failed "$1"; }
    # The kernel must kill this etcd before any other process.
    echo 1000 2>/dev/null >/proc/self/oom_score_adj || :
    priority=(sh -c 'echo 1000 >/proc/self/oom_score_adj; exec "$@"' sh "${priority[@]}")
    in_tools 10 etcdutl version >/dev/null 2>&1 || code=$?
    # Many etcd 3.5 images have only etcdctl.
    [ "$code" != 127 ] || tool=etcdctl
    in_tools 1500 "$tool" snapshot restore "$inside/${snapshot##*/}" --data-dir "$inside/restored" >/dev/null || fail "$tool snapshot restore: $(last_error)"
    start_isolated 'the restored data' restored
    isolated_hash() {
        ask_isolated 600 endpoint hashkv "--rev=$revision" -w json
        read -r hash compaction < <(hash_in "$work/answer") || fail 'the temporary etcd returned no hash'
    }
    isolated_hash
    # The hash covers the history since the last compaction, and the live member may have compacted since the snapshot.
    if [ "$compaction" -lt "$live_compaction" ]; then
        ask_isolated 600 compaction "$live_compaction" --physical
        isolated_hash
    fi
    stop_isolated
    rm -rf "$place/restored"
    if [ "$compaction" != "$live_compaction" ]; then untested='etcd was compacted during the comparison'
    elif [ "$hash" != "$live_hash" ]; then
        fail "at revision $revision, the restored data has the hash $hash, and the live member at $compared has $live_hash"
    fi
}
