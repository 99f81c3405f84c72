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
    print_certificates >"$work/certificates"
    say certificates "$(<"$work/certificates")"
    if command -v kubeadm >/dev/null; then say kubeadm "$(timeout 10 kubeadm version -o short 2>/dev/null || :)"; fi
    say images "$(cat "$manifests"/kube-{apiserver,controller-manager,scheduler}.yaml 2>/dev/null | grep -E '^[ -]*image:' || :)"
    say freeBytes "$(free_bytes "$root/var/lib")"
    if created=$(cri_list 8 containers '.[] | select(.state == "CONTAINER_RUNNING") | "\(.labels["io.kubernetes.pod.name"]) \(.createdAt)"'); then
        say created "$created"
    fi
fi
wait
for component in "${present[@]}"; do say "health.${component//-/}" "$(<"$work/health.$component")"; done
say endedAt "${EPOCHREALTIME:-$(date +%s.%6N)}"
end ok
