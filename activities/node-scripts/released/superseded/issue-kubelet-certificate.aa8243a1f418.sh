# issue-kubelet-certificate.sh NODE ISSUER KUBECONFIG: signs a client certificate for the kubelet with the CA on this
# master, and installs it once the API server authenticates it as this node.
# ISSUER and KUBECONFIG are the approved hashes of the CA certificate and of the kubelet's kubeconfig (or `missing`).
# uses: credentials ask-api kubelet-issue
node=$1 approved_issuer=$2 approved_kubeconfig=$3
expect_node "$node"
lock
refuse_late
require_backup
[ -e "$run_dir/issued-for-kubelet" ] || unbegun=yes
refuse_empty_etcd
find_issuer
[ "$(hash_of "$issuer_cert")" = "$approved_issuer" ] || precondition "${issuer_cert#"$root"} changed after approval"
if [ -n "$unbegun" ] && [ "$(hash_of "$kubeconfig")" != "$approved_kubeconfig" ]; then precondition "${kubeconfig#"$root"} changed after approval"; fi
prove_with() { # CERTIFICATE KUBECONFIG
    local kubeconfig=$2 bootstrap=$2
    prove_certificate "$1"
}
issue_kubelet_certificate prove_with
say changed "$changed"
say file "${pki#"$root"}/$(<"$run_dir/issued-for-kubelet")"
say issuedAt "$(stat -Lc %Y "$current")"
end ok
