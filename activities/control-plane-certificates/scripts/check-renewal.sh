# check-renewal.sh NODE [CONTAINER...]: reports the certificates that etcd and the API server present, the ones that
# their manifests name, and which components and CONTAINERs predate the renewal. Read-only, takes no lock.
# uses: renewal

NODE=$1
cpr::expect_node "$NODE"
[ -e "$RUN_DIR/installed" ] || cpr::refuse 'this run has not renewed the certificates on this node'
pki::find_certificates

# Reports the certificate that a server presents, and the one in its file.
# Arguments: KEY URL FILE
report_served_certificate() {
    local address=${2#*://}
    # The handshake fails without a client certificate, but only after the server has sent its own.
    timeout 5 openssl s_client -connect "${address%%/*}" >"$WORK_DIR/handshake" 2>/dev/null || :
    cpr::report "$1.served" "$(pki::print_certificate "$WORK_DIR/handshake")"
    if [ -f "$3" ]; then
        cpr::report "$1.file" "$(pki::print_certificate "$3")"
    else
        cpr::report "$1.file" ''
    fi
}

manifest::read "$API_MANIFEST"
manifest::host_path file "${POD_FLAGS["tls-cert-file"]:-/etc/kubernetes/pki/apiserver.crt}"
report_served_certificate api "$LOCAL_API_URL" "$file"
if [ -f "$ETCD_MANIFEST" ]; then
    manifest::read "$ETCD_MANIFEST"
    manifest::host_path file "${POD_FLAGS["cert-file"]:-/etc/kubernetes/pki/etcd/server.crt}"
    report_served_certificate etcd "$ETCD_URL" "$file"
    peer_url=''
    manifest::local_url peer_url "${POD_FLAGS["listen-peer-urls"]:-https://127.0.0.1:2380}"
    manifest::host_path file "${ETCD_FLAGS["peer-cert-file"]}"
    report_served_certificate peer "$peer_url" "$file"
fi

renewal::list_running || container::abort_unresponsive
faults=''
for component in "${STATIC_PODS[@]}" "${@:2}"; do
    [[ $component == */* || -f $MANIFEST_DIR/$component.yaml ]] || continue
    if renewal::needs_restart "$component"; then
        faults+="$component has not restarted"$'\n'
    elif ! renewal::is_healthy "$component"; then
        faults+="$component is not healthy: $UNHEALTHY_REASON"$'\n'
    fi
done
cpr::report faults "$faults"
cpr::report nodeTime "${EPOCHREALTIME:-$(date +%s.%6N)}"
cpr::finish ok
