# issue-kubelet-certificate.sh NODE ISSUER KUBECONFIG: signs a client certificate for the kubelet with the CA on this
# master, and installs it once the API server authenticates it as this node.
# ISSUER and KUBECONFIG are the approved hashes of the CA certificate and of the kubelet's kubeconfig (or `missing`).
# uses: kubelet-api kubelet-issue

NODE=$1
approved_issuer=$2
approved_kubeconfig=$3
cpr::expect_node "$NODE"
cpr::lock
cpr::refuse_if_aborted
cpr::require_backup
if [ ! -e "$RUN_DIR/issued-for-kubelet" ]; then
    NOTHING_CHANGED=yes
fi
etcd::refuse_empty_start
issuer::find
[ "$(file::sha256 "$ISSUER_CERT")" = "$approved_issuer" ] || cpr::refuse "${ISSUER_CERT#"$ROOT"} changed after approval"
if [ -n "$NOTHING_CHANGED" ] && [ "$(file::sha256 "$KUBELET_KUBECONFIG")" != "$approved_kubeconfig" ]; then
    cpr::refuse "${KUBELET_KUBECONFIG#"$ROOT"} changed after approval"
fi

# Verifies the new certificate with the server in the new kubeconfig.
# Arguments: CERTIFICATE KUBECONFIG
verify_with_kubeconfig() {
    local KUBELET_KUBECONFIG=$2 BOOTSTRAP_KUBECONFIG=$2
    kubelet_api::verify_certificate "$1"
}

issuer::issue verify_with_kubeconfig
cpr::report changed "$CREDENTIAL_CHANGED"
cpr::report file "${KUBELET_PKI#"$ROOT"}/$(<"$RUN_DIR/issued-for-kubelet")"
cpr::report issuedAt "$(stat -Lc %Y "$KUBELET_CERT")"
cpr::finish ok
