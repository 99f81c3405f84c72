# start-etcd.sh NODE restored|DIRECTORY: starts etcd on this master with the data that this run prepared, or with an
# unmodified old directory. A quarantined directory stays in place, and etcd starts from a copy.
# uses: container etcd-gateway etcd-member etcd-stop etcd-quorum
node=$1 with=$2
expect_node "$node"
lock
refuse_late
changed=no
if ! has_started; then
    if [ "$with" = restored ]; then
        [ -e "$prepared/member" ] || precondition "there is no restored data in ${prepared#"$root"}"
        [ ! -e "$member" ] || precondition "old data has reappeared in ${member#"$root"}"
    elif [ "$root$with" != "$member" ]; then
        must_move_whole
        rm -rf "$prepared"
        mkdir -p "$prepared"
        cp -aLT --reflink=auto "$root$with" "$prepared/member"
        sync -f "$data"
    else rm -rf "$prepared"; fi
    remember started "$with"
fi
if [ -e "$prepared/member" ]; then
    if [ -e "$manifest" ] || [ -e "$member" ]; then stop_etcd; fi
    set_data_aside
    mv -T "$prepared/member" "$member"
    if [ "$with" != restored ] && command -v restorecon >/dev/null; then restorecon -R "$member" || :; fi
    sync -f "$data"
    note "moved the selected data to ${member#"$root"}"
    changed=yes
fi
if [ ! -e "$manifest" ]; then
    [ -e "$kept" ] || kept=$(last_known_manifest)
    [ -n "$kept" ] || fail 'cannot start etcd: no manifest was found'
    if [ "$with" = restored ] && [ -e "$restores/$CPR_RUN.pods" ]; then
        read -r at target < <(awk -v node="$node" '$1 == node { print $2, $3 } END { print 0, 0 }' "$restores/$CPR_RUN.pods")
        lower_pod_revision "$at" "$target"
    fi
    put_manifest_back
    changed=yes
fi
[ -e "$manifest" ] || fail "cannot start etcd: ${member#"$root"} has no WAL"
# On kubeadm, the kubelet first updates the mirror pod, and waits minutes for an API server that has no etcd.
if [ "$platform" = kubeadm ]; then restart_kubelet_unless_started 3
# A changed label makes it a new pod, which the kubelet starts only after stopping the old one. A kubelet that started
# without the API never does so.
elif grep -qE "$lowered_label" "$manifest"; then restart_kubelet_unless_started 30; fi
say changed $changed
end ok
