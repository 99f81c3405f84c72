# The platform functions for OpenShift. platform.sh describes them. Those that start with _ are private.
# uses: openshift-etcd openshift-restore

# --- The node ---

# The operators generate the manifests, so their paths and ports are fixed.
openshift::list_manifests() {
    MANIFESTS_TO_PARSE=()
}

openshift::find_layout() {
    KUBELET_PKI=$ROOT/var/lib/kubelet/pki
    KUBELET_KUBECONFIG=$ROOT/var/lib/kubelet/kubeconfig
    BOOTSTRAP_KUBECONFIG=$ROOT/etc/kubernetes/kubeconfig
    ETCD_MANIFEST=$MANIFEST_DIR/etcd-pod.yaml
    API_MANIFEST=$MANIFEST_DIR/kube-apiserver-pod.yaml
    ETCD_NAMESPACE=openshift-etcd
    ETCD_DATA_DIR=$ROOT/var/lib/etcd
    ETCD_DATA_DIR_IN_POD=/var/lib/etcd
    ETCD_URL=https://localhost:2379
    ETCD_PEER_PORT=2380
    ETCD_WAL_DIR=$ETCD_DATA_DIR/member/wal
    # The readyz sidecar, and etcd itself if its metrics use plain HTTP.
    ETCD_READYZ_URL=https://127.0.0.1:9980/readyz
    ETCD_HEALTH_URL=http://127.0.0.1:9978/health
}

openshift::require_api_manifest() { :; }

openshift::report_installation() { :; }

openshift::guess_runtime_unit() {
    if command -v crio >/dev/null; then
        echo crio
    else
        echo containerd
    fi
}

# Arguments: COMPONENTS
openshift::component_namespaces() {
    echo "openshift-($1)"
}

# --- The kubelet ---

openshift::report_kubelet_layout() { :; }

openshift::report_kubelet_issuer() { :; }

openshift::find_credential_paths() {
    CREDENTIAL_PATHS=("$ROOT/var/lib/kubelet" "$ROOT/etc/kubernetes")
}

openshift::follow_embedded_certificate() { :; }

openshift::print_kubelet_certificate() {
    cat "$KUBELET_CERT"
}

openshift::own_api_would_accept() { return 1; }

openshift::needs_bootstrap_kubeconfig() { return 0; }

# --- The API server and certificates ---

# Arguments: [KUBECTL_FLAG...]
openshift::find_admin_access() {
    ADMIN_KUBECONFIG=$ADMIN_KUBECONFIG_DIR/localhost-recovery.kubeconfig
    ADMIN_FLAGS=("$@")
}

openshift::audit_logs() {
    printf '%s\n' "$ROOT"/var/log/{kube,openshift,oauth}-apiserver/audit.log
}

# OpenShift keeps the configuration in the resource directory of the pod's revision.
openshift::encryption_configs() {
    local pattern='/etc/kubernetes/static-pod-resources/kube-apiserver-pod[-0-9]*|--encryption-provider-config=[^ "\\]+'
    { grep -ohE -- "$pattern" "$API_MANIFEST" 2>/dev/null || :; } |
        sed '/^\//s,$,/secrets/encryption-config/encryption-config,; s/^--[^=]*=//' | sort -u | sed "s,^,$ROOT,"
}

# Old revisions keep their certificates, so only the latest revision of each pod is read.
openshift::print_certificates() {
    local pod directory latest file files=() present=()
    for pod in kube-apiserver kube-controller-manager kube-scheduler; do
        latest=''
        for directory in "$STATIC_POD_RESOURCES/$pod"-pod-*; do
            if [ -z "$latest" ] || ((10#0${directory//[^0-9]/} > 10#0${latest//[^0-9]/})); then
                latest=$directory
            fi
        done
        files+=("$STATIC_POD_RESOURCES/$pod-certs"/secrets/*/tls.crt "$latest"/secrets/*/tls.crt)
    done
    files+=("$STATIC_POD_RESOURCES"/etcd-certs/secrets/etcd-all-certs/etcd-{peer,serving}-"$NODE".crt
        "$ROOT"/etc/kubernetes/pki/{,etcd/}*.crt)
    for file in "${files[@]}"; do
        if [ -f "$file" ]; then
            present+=("$file")
        fi
    done
    if [ ${#present[@]} = 0 ]; then
        return 0
    fi
    awk -v root="$ROOT" 'BEGIN {
        for (i = 1; i < ARGC; i++) {
            print "file " substr(ARGV[i], length(root) + 1)
            inside = 0
            while ((getline line <ARGV[i]) > 0) {
                if (line ~ /^-----BEGIN CERTIFICATE-----/) inside = 1
                if (inside && line ~ /PRIVATE KEY/) break
                if (inside) print line
                if (line ~ /^-----END CERTIFICATE-----/) break
            }
            close(ARGV[i])
        }
    }' "${present[@]}"
}

openshift::report_installer() { :; }

openshift::installer_version() {
    echo 'OpenShift renews its own certificates' >&2
    return 1
}

# Arguments: DIRECTORY
openshift::renew_certificates() {
    echo 'OpenShift renews its own certificates' >&2
    return 1
}
