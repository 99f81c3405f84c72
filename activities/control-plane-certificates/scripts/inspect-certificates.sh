# inspect-certificates.sh NODE [health]: reports this master's certificates, its kubeadm, and the version and health of
# each component. With `health`, reports only the components. Read-only, takes no lock. Never returns a key.
# uses: renewal

NODE=$1
cpr::report startedAt "${EPOCHREALTIME:-$(date +%s.%6N)}"
cpr::expect_node "$NODE"
pki::find_certificates

# Writes `ok` or the fault to $WORK_DIR/health.<component>.
# Arguments: COMPONENT
probe_component() {
    if renewal::is_healthy "$1"; then
        echo ok
    else
        echo "$UNHEALTHY_REASON"
    fi >"$WORK_DIR/health.$1"
}

present=(kubelet)
for component in "${STATIC_PODS[@]}"; do
    if [ -f "$MANIFEST_DIR/$component.yaml" ]; then
        present+=("$component")
    fi
done
for component in "${present[@]}"; do
    probe_component "$component" &
done
cpr::report externalEtcd "$EXTERNAL_ETCD"

if [ "${2:-}" != health ]; then
    pki::require_known_paths
    pki::print_all >"$WORK_DIR/certificates"
    cpr::report certificates "$(<"$WORK_DIR/certificates")"
    platform::report_installer
    images=''
    for component in kube-apiserver kube-controller-manager kube-scheduler; do
        manifest::read "$MANIFEST_DIR/$component.yaml"
        images+=${POD_SETTINGS[image]:-}$'\n'
    done
    cpr::report images "$images"
    cpr::report freeBytes "$(file::free_bytes "$ROOT/var/lib")"
    # The mounts get a second attempt, because the kubelet deletes a crashed container when the next one exits.
    if created=$(container::list 8 containers \
        '.[] | select(.state == "CONTAINER_RUNNING") | "\(.labels["io.kubernetes.pod.name"]) \(.createdAt)"') &&
        { mounted_certificates=$(renewal::print_mounted_certificates) ||
            mounted_certificates=$(renewal::print_mounted_certificates); }; then
        cpr::report created "$created"
        cpr::report mounts "$mounted_certificates"
    else
        cpr::report runtimeError "$(cpr::last_error)"
    fi
fi
wait
for component in "${present[@]}"; do
    cpr::report "health.${component//-/}" "$(<"$WORK_DIR/health.$component")"
done
cpr::report endedAt "${EPOCHREALTIME:-$(date +%s.%6N)}"
cpr::finish ok
