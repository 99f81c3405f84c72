# Stands before the scripts that make room in etcd. How large its database is, the member on this master says in its metrics: those it
# answers also while it is defragmented, when it answers nothing else.

# Only a restart removes what a defragmentation that failed has left.
copy_left() { find "$data/member/snap" -maxdepth 1 -name 'db.tmp.*' -print -quit 2>/dev/null || :; }
# In bytes. `failed`: a defragmentation has failed here, and the member was not restarted since. etcd 3.5.16 then ends at its next write.
measure() { # sets file, used, quota, defragmenting (0, 1) and failed (yes, no)
    local before
    before=$(copy_left)
    ask_etcd localhost 8 metrics >"$work/metrics" || end_with unknown "its member does not say how large its database is: $(last_error)"
    read -r file used quota defragmenting < <(exec awk '
        { size[$1] = $2 }
        END {
            names = "etcd_mvcc_db_total_size_in_bytes etcd_mvcc_db_total_size_in_use_in_bytes etcd_server_quota_backend_bytes etcd_disk_defrag_inflight"
            for (i = 1; i <= split(names, name, " "); i++) printf "%s ", size[name[i]] ~ /^-?[0-9]/ ? sprintf("%.0f", size[name[i]]) : "missing"
            print ""
        }' "$work/metrics")
    case "$file$used$quota$defragmenting" in *[!0-9]*) end_with unknown 'the metrics of its member do not say how large its database is, or whether it is defragmented' ;; esac
    failed=no
    # One that has ended meanwhile has taken its copy with it.
    if [ "$defragmenting" = 0 ] && [ -n "$before" ] && [ -e "$before" ]; then failed=yes; fi
}
release() { sed -n 's/^etcd_server_version{server_version="\([0-9A-Za-z.+-]*\)"}.*/\1/p' "$work/metrics" | head -n1; }
restart_first() { echo "a defragmentation has failed here: restart this member before anything else is written, for etcd 3.5 can end at its next write (this is $(release))"; }
expect_sound() { # after measure
    [ "$failed" = no ] || precondition "$(restart_first)"
    [ "$defragmenting" = 0 ] || end_with unknown 'its member is being defragmented just now'
}
