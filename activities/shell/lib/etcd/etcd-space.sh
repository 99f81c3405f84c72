# Shared by the scripts that reclaim space in etcd. The database size comes from the local member's metrics, the only
# endpoint that responds during defragmentation.
# uses: etcd-gateway

# The size of the database file, the part of it in use, and its limit.
declare DB_BYTES DB_USED_BYTES DB_QUOTA_BYTES
# 1 during a defragmentation, otherwise 0.
declare DEFRAG_RUNNING
# yes if a defragmentation failed and the member has not been restarted since. etcd 3.5.16 then crashes on its next
# write.
declare DEFRAG_FAILED

# Prints the path of the temporary database, or nothing.
# Only a restart removes the temporary file of a failed defragmentation.
space::find_defrag_file() {
    find "$ETCD_DATA_DIR/member/snap" -maxdepth 1 -name 'db.tmp.*' -print -quit
}

# Sets the variables above, or exits. Leaves the metrics in $WORK_DIR/metrics.
space::measure() {
    local before
    etcd::require_known_layout
    before=$(space::find_defrag_file) || cpr::abort unknown "could not list the database directory: $(cpr::last_error)"
    etcd::request localhost 8 metrics >"$WORK_DIR/metrics" ||
        cpr::abort unknown "could not read the database size from the local member: $(cpr::last_error)"
    read -r DB_BYTES DB_USED_BYTES DB_QUOTA_BYTES DEFRAG_RUNNING < <(exec awk '
        { size[$1] = $2 }
        END {
            names = "etcd_mvcc_db_total_size_in_bytes etcd_mvcc_db_total_size_in_use_in_bytes"
            names = names " etcd_server_quota_backend_bytes etcd_disk_defrag_inflight"
            for (i = 1; i <= split(names, name, " "); i++)
                printf "%s ", size[name[i]] ~ /^-?[0-9]/ ? sprintf("%.0f", size[name[i]]) : "missing"
            print ""
        }' "$WORK_DIR/metrics")
    case "$DB_BYTES$DB_USED_BYTES$DB_QUOTA_BYTES$DEFRAG_RUNNING" in
    *[!0-9]*)
        cpr::abort unknown 'the metrics of the local member lack the database size or the defragmentation status'
        ;;
    esac
    DEFRAG_FAILED=no
    # A defragmentation that finished in the meantime has removed its temporary file.
    if [ "$DEFRAG_RUNNING" = 0 ] && [ -n "$before" ] && [ -e "$before" ]; then
        DEFRAG_FAILED=yes
    fi
}

# Prints the member's version. Call after space::measure.
space::etcd_version() {
    sed -n 's/^etcd_server_version{server_version="\([0-9A-Za-z.+-]*\)"}.*/\1/p' "$WORK_DIR/metrics" | head -n1
}

# Prints what to do after a failed defragmentation.
space::restart_advice() {
    echo "a defragmentation failed on this member: restart it before anything else is written, because etcd 3.5 can crash on its next write (this member runs $(space::etcd_version))"
}

# Exits if a defragmentation is running or has failed. Call after space::measure.
space::require_no_defrag() {
    [ "$DEFRAG_FAILED" = no ] || cpr::refuse "$(space::restart_advice)"
    [ "$DEFRAG_RUNNING" = 0 ] || cpr::abort unknown 'the local member is currently being defragmented'
}
