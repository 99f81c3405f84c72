# set-node-name.sh NODE run|rollback FLAGS_FILE SHA256: makes the kubelet use the name NODE, whatever the hostname.
# The hostname stays, because cloud-init or DHCP would change it again.
# uses: file-changes restart

changes::begin "$1" "$2" set-node-name or-renamed
FILE=$ROOT$3
# Static pods are named after the node, so the old ones must stop before the new ones can open their ports.
COMPONENTS=(etcd kube-apiserver kube-controller-manager kube-scheduler)

restart::require_safe_etcd
if [ "$2" = rollback ]; then
    changes::restore
    changes::once restart-after-rollback restart::pods "${COMPONENTS[@]}"
    changes::finish "restored $3"
fi

changes::check "$FILE" "$4"
[ "$(grep -c '^KUBELET_KUBEADM_ARGS="' "$FILE")" = 1 ] ||
    cpr::refuse "$3 does not set KUBELET_KUBEADM_ARGS as kubeadm does: add --hostname-override=$NODE manually"
sed "s/^KUBELET_KUBEADM_ARGS=\"/&--hostname-override=$NODE /" "$FILE" >"$WORK_DIR/flags"
changes::replace "$FILE" "$4" "$WORK_DIR/flags"
changes::once restart restart::pods "${COMPONENTS[@]}"
changes::finish "set --hostname-override=$NODE, and restarted the kubelet"
