# Stands before the scripts that make room in etcd. How large its database is, the member on this master says in its metrics: those it
# answers also while it is defragmented, when it answers nothing else.
ask_here() { # FILE PATH [BODY]: what the member says on its port for HTTP
    local certificates=$root/etc/kubernetes/static-pod-resources/etcd-certs port authorities
    local own=$certificates/secrets/etcd-all-certs/etcd-peer-$node
    authorities=$certificates/configmaps/etcd-all-bundles/server-ca-bundle.crt
    [ -e "$authorities" ] || authorities=$certificates/configmaps/etcd-serving-ca/ca-bundle.crt
    # A port of its own, where etcd was told to keep HTTP apart from gRPC.
    port=$({ grep -oE -- '--listen-client-http-urls=[^ ]*:[0-9]+' "$root/etc/kubernetes/manifests/etcd-pod.yaml" 2>/dev/null || echo :2379; } |
        head -n1 | sed 's/.*://')
    curl -q -sS --fail --noproxy '*' --max-time "${patience:-8}" --cacert "$authorities" --cert "$own.crt" --key "$own.key" ${3:+-d "$3"} \
        -o "$1" "https://localhost:$port/$2" 2>>"$work/unanswered"
}
why_unanswered() { tail -n1 "$work/unanswered" 2>/dev/null | cut -c1-300; }

# Only a restart removes what a defragmentation that failed has left.
copy_left() { find "$data/member/snap" -maxdepth 1 -name 'db.tmp.*' -print -quit 2>/dev/null || :; }
# In bytes. `failed`: a defragmentation has failed here, and the member was not restarted since. etcd 3.5.16 then ends at its next write.
measure() { # sets file, used, quota, defragmenting (0, 1) and failed (yes, no)
    local before
    before=$(copy_left)
    ask_here "$work/metrics" metrics || end_with unknown "its member does not say how large its database is: $(why_unanswered)"
    read -r file used quota defragmenting < <(exec awk '
        { size[$1] = $2 }
        END {
            names = "etcd_mvcc_db_total_size_in_bytes etcd_mvcc_db_total_size_in_use_in_bytes etcd_server_quota_backend_bytes etcd_disk_defrag_inflight"
            for (i = 1; i <= split(names, name, " "); i++) printf "%s ", name[i] in size ? sprintf("%.0f", size[name[i]]) : "missing"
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
    [ $failed = no ] || precondition "$(restart_first)"
    [ "$defragmenting" = 0 ] || end_with unknown 'its member is being defragmented just now'
}
free_beside() { df -PB1 "$data" | awk 'NR == 2 { print $4 }'; }
