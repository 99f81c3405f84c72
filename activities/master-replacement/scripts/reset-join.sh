# reset-join.sh MACHINE stop|forget ATTEMPT: `stop` deletes what a failed `kubeadm join` has created. Its etcd member
# must have been removed. `forget` then allows another attempt. `kubeadm reset` would also delete files that are not
# kubeadm's.
# uses: blank-machine kubeadm-pki container

blank::begin "$@"
attempt=$RUN_DIR/join-attempt
# A delayed script must not reset a later attempt.
if [ -e "$RUN_DIR/serving" ] || [ ! -e "$attempt" ] || [ "$(<"$attempt")" != "$7" ]; then
    blank::finish 'that attempt was already rolled back'
fi
if [ "$6" = forget ]; then
    rm "$attempt"
    blank::finish 'rolled back the failed join'
fi
systemctl stop kubelet
rm -f "${CONTROL_PLANE_MANIFESTS[@]}"
# Other pods cannot be removed if their network plugin has not started.
pods=$(container::list 8 pods '.[] | select(.labels.tier == "control-plane") | .id') || container::abort_unresponsive
for pod in $pods; do
    container::crictl 60 rmp --force "$pod" >/dev/null || container::abort_unresponsive
done
blank::delete_etcd_data
for role in "${!DEFAULT_CERT_PATHS[@]}"; do
    if [[ $role != *ca ]]; then
        rm -f "$CERTIFICATES_DIR/${DEFAULT_CERT_PATHS[$role]%.crt}".{crt,key}
    fi
done
rm -f "${KUBECONFIG_ROLES[@]/#/$ROOT/etc/kubernetes/}" "$KUBELET_KUBECONFIG" "$BOOTSTRAP_KUBECONFIG" \
    "$KUBELET_PKI"/kubelet* "$ROOT"/var/lib/kubelet/{config.yaml,instance-config.yaml,kubeadm-flags.env}
blank::finish 'deleted what the failed join had created'
