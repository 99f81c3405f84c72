# Shared by the scripts that reclaim space in etcd. The database size comes from the local member's metrics, the only
# endpoint that responds during defragmentation.

# Only a restart removes the temporary file of a failed defragmentation.
copy_left() { find "$data/member/snap" -maxdepth 1 -name 'db.tmp.*' -print -quit 2>/dev/null || :; }
# Sizes are in bytes. `failed`: a defragmentation failed and the member has not been restarted since. etcd 3.5.16 then
# crashes on its next write.
measure() { # sets file, used, quota, defragmenting (0, 1) and failed (yes, no)
    local before
    before=$(copy_left)
    ask_etcd localhost 8 metrics >"$work/metrics" || end_with unknown "could not read the database size from the local member: $(last_error)"
    read -r file used quota defragmenting < <(exec awk '
        { size[$1] = $2 }
        END {
            names = "etcd_mvcc_db_total_size_in_bytes etcd_mvcc_db_total_size_in_use_in_bytes etcd_server_quota_backend_bytes etcd_disk_defrag_inflight"
            for (i = 1; i <= split(names, name, " "); i++) printf "%s ", size[name[i]] ~ /^-?[0-9]/ ? sprintf("%.0f", size[name[i]]) : "missing"
            print ""
        }' "$work/metrics")
    case "$file$used$quota$defragmenting" in *[!0-9]*) end_with unknown 'the metrics of the local member lack the database size or the defragmentation status' ;; esac
    failed=no
    # A defragmentation that finished in the meantime has removed its temporary file.
    if [ "$defragmenting" = 0 ] && [ -n "$before" ] && [ -e "$before" ]; then failed=yes; fi
}
release() { sed -n 's/^etcd_server_version{server_version="\([0-9A-Za-z.+-]*\)"}.*/\1/p' "$work/metrics" | head -n1; }
restart_first() { echo "a defragmentation failed on this member: restart it before anything else is written, because etcd 3.5 can crash on its next write (this member runs $(release))"; }
expect_sound() { # after measure
    [ "$failed" = no ] || precondition "$(restart_first)"
    [ "$defragmenting" = 0 ] || end_with unknown 'the local member is currently being defragmented'
}
