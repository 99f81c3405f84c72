# check-renewal.sh NODE: reports the certificates that etcd and the API server present, the ones that their manifests
# name, and the containers that predate the renewal. Read-only, takes no lock.
# uses: container kubeadm-pki renewal
node=$1
expect_node "$node"
[ -e "$run_dir/installed" ] || precondition 'this run has not renewed the certificates on this node'
find_certificates

say_served() { # KEY URL FILE
    local address=${2#*://}
    # The handshake fails without a client certificate, but only after the server has sent its own.
    timeout 5 openssl s_client -connect "${address%%/*}" >"$work/handshake" 2>/dev/null || :
    say "$1.served" "$(certificate_in "$work/handshake")"
    if [ -f "$3" ]; then say "$1.file" "$(certificate_in "$3")"; else say "$1.file" ''; fi
}
read_manifest "$api_manifest"
on_host file "${flag[tls-cert-file]:-/etc/kubernetes/pki/apiserver.crt}"
say_served api "$local_api" "$file"
if [ -f "$manifest" ]; then
    read_manifest "$manifest"
    on_host file "${flag[cert-file]:-/etc/kubernetes/pki/etcd/server.crt}"
    say_served etcd "$etcd_url" "$file"
    peer_url=''
    local_url peer_url "${flag[listen-peer-urls]:-https://127.0.0.1:2380}"
    on_host file "${etcd_flag[peer-cert-file]}"
    say_served peer "$peer_url" "$file"
fi

list_running || runtime_failed
faults=''
for component in "${static_pods[@]}"; do
    [ -f "$manifests/$component.yaml" ] || continue
    if predates_renewal "$component"; then faults+="$component has not restarted"$'\n'
    elif ! is_healthy "$component"; then faults+="$component is not healthy: $reason"$'\n'; fi
done
say faults "$faults"
say nodeTime "${EPOCHREALTIME:-$(date +%s.%6N)}"
end ok
