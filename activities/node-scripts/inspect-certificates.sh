# inspect-certificates.sh NODE [health]: reports this master's certificates, its kubeadm, and the version and health of
# each component. With `health`, reports only the components. Read-only, takes no lock. Never returns a key.
# uses: container kubeadm-pki renewal
node=$1
say startedAt "${EPOCHREALTIME:-$(date +%s.%6N)}"
expect_node "$node"
find_certificates

probe() { if is_healthy "$1"; then echo ok; else echo "$reason"; fi >"$work/health.$1"; }
present=(kubelet)
for component in "${static_pods[@]}"; do [ ! -f "$manifests/$component.yaml" ] || present+=("$component"); done
for component in "${present[@]}"; do probe "$component" & done
say externalEtcd "$external_etcd"

if [ "${2:-}" != health ]; then
    require_certificate_paths
    print_certificates >"$work/certificates"
    say certificates "$(<"$work/certificates")"
    if command -v kubeadm >/dev/null; then say kubeadm "$(timeout 10 kubeadm version -o short 2>/dev/null || :)"; fi
    images=''
    for component in kube-apiserver kube-controller-manager kube-scheduler; do
        read_manifest "$manifests/$component.yaml"
        images+=${pod_setting[image]:-}$'\n'
    done
    say images "$images"
    say freeBytes "$(free_bytes "$root/var/lib")"
    if created=$(cri_list 8 containers '.[] | select(.state == "CONTAINER_RUNNING") | "\(.labels["io.kubernetes.pod.name"]) \(.createdAt)"') &&
        mounted_certificates=$(print_mounted_certificates); then
        say created "$created"
        say mounts "$mounted_certificates"
    else
        say runtimeError "$(last_error)"
    fi
fi
wait
for component in "${present[@]}"; do say "health.${component//-/}" "$(<"$work/health.$component")"; done
say endedAt "${EPOCHREALTIME:-$(date +%s.%6N)}"
end ok
