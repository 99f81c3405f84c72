# The platform functions for kubeadm. platform.sh describes them. Those that start with _ are private.
# uses: kubeadm-etcd kubeadm-restore

# --- The node ---

kubeadm::list_manifests() {
    MANIFESTS_TO_PARSE=("$MANIFEST_DIR"/{etcd,kube-apiserver,kube-controller-manager,kube-scheduler}.yaml
        "$LAST_ETCD_MANIFEST")
}

kubeadm::find_layout() {
    local name KUBELET_PROPERTIES metrics file
    node::read_kubelet_settings
    KUBELET_PKI=$ROOT${KUBELET_FLAGS["cert-dir"]:-/var/lib/kubelet/pki}
    KUBELET_KUBECONFIG=$ROOT${KUBELET_FLAGS[kubeconfig]:-/etc/kubernetes/kubelet.conf}
    BOOTSTRAP_KUBECONFIG=$ROOT${KUBELET_FLAGS["bootstrap-kubeconfig"]:-/etc/kubernetes/bootstrap-kubelet.conf}
    ETCD_MANIFEST=$MANIFEST_DIR/etcd.yaml
    API_MANIFEST=$MANIFEST_DIR/kube-apiserver.yaml
    ETCD_NAMESPACE=kube-system
    if [ ! -e "$ETCD_MANIFEST" ] && [ ! -e "$LAST_ETCD_MANIFEST" ]; then
        etcd_unit::detect "${POD_FLAGS["etcd-servers"]:-}"
        if [[ ! ${POD_FLAGS["etcd-servers"]:-//localhost:} =~ //(127\.0\.0\.1|localhost|\[::1\]): ]]; then
            EXTERNAL_ETCD=${POD_FLAGS["etcd-servers"]}
        fi
    fi
    if [ -e "$ETCD_MANIFEST" ]; then
        file=$ETCD_MANIFEST
    else
        file=$LAST_ETCD_MANIFEST
    fi
    manifest::read "$file"
    if [ -n "${POD_SETTINGS[error]:-}" ]; then
        LAYOUT_ERROR="${file#"$ROOT"} ${POD_SETTINGS[error]}"
    fi
    for name in "${!POD_SETTINGS[@]}"; do
        ETCD_POD[$name]=${POD_SETTINGS[$name]}
    done
    for name in "${!POD_FLAGS[@]}"; do
        ETCD_FLAGS[$name]=${POD_FLAGS[$name]}
    done
    if etcd_unit::is_used; then
        etcd_unit::copy_flags
    fi
    ETCD_FLAGS["trusted-ca-file"]=${ETCD_FLAGS["trusted-ca-file"]:-/etc/kubernetes/pki/etcd/ca.crt}
    ETCD_FLAGS["listen-peer-urls"]=${ETCD_FLAGS["listen-peer-urls"]:-:2380}
    ETCD_FLAGS["peer-cert-file"]=${ETCD_FLAGS["peer-cert-file"]:-/etc/kubernetes/pki/etcd/peer.crt}
    ETCD_FLAGS["peer-key-file"]=${ETCD_FLAGS["peer-key-file"]:-/etc/kubernetes/pki/etcd/peer.key}
    ETCD_DATA_DIR_IN_POD=${ETCD_FLAGS["data-dir"]:-/var/lib/etcd}
    ETCD_DATA_DIR_IN_POD=${ETCD_DATA_DIR_IN_POD%/}
    ETCD_PEER_PORT=${ETCD_FLAGS["listen-peer-urls"]##*:}
    manifest::host_path ETCD_DATA_DIR "$ETCD_DATA_DIR_IN_POD"
    manifest::host_path ETCD_WAL_DIR "${ETCD_FLAGS["wal-dir"]:-$ETCD_DATA_DIR_IN_POD/member/wal}"
    manifest::host_path ETCD_CA "${ETCD_FLAGS["trusted-ca-file"]}"
    manifest::host_path ETCD_CERT "${ETCD_FLAGS["peer-cert-file"]}"
    manifest::host_path ETCD_KEY "${ETCD_FLAGS["peer-key-file"]}"
    manifest::local_url ETCD_URL "${ETCD_FLAGS["listen-client-urls"]:-https://127.0.0.1:2379}"
    manifest::local_url metrics "${ETCD_FLAGS["listen-metrics-urls"]:-http://127.0.0.1:2381}"
    # Equivalent to /readyz, which etcd has only since 3.5.11.
    ETCD_READYZ_URL="$metrics/health?exclude=NOSPACE"
    ETCD_HEALTH_URL=$metrics/health
    INSTALLER_KEYS=(/configmaps/kube-system/kubeadm-config /clusterrolebindings/kubeadm:)
}

kubeadm::require_api_manifest() {
    manifest::require "$API_MANIFEST"
}

kubeadm::report_installation() {
    local component value images='' errors='' file words
    if [ -n "$EXTERNAL_ETCD" ]; then
        cpr::report externalEtcd "$EXTERNAL_ETCD"
    fi
    for component in kube-apiserver kube-controller-manager kube-scheduler; do
        manifest::read "$MANIFEST_DIR/$component.yaml"
        if [ -n "${POD_SETTINGS[image]:-}" ]; then
            images+=${POD_SETTINGS[image]}$'\n'
        fi
    done
    cpr::report images "$images"
    # Scripts take their paths and ports from this manifest and etcd's.
    manifest::read "$API_MANIFEST"
    if [ -n "${POD_SETTINGS[error]:-}" ]; then
        errors="${API_MANIFEST#"$ROOT"} ${POD_SETTINGS[error]}"$'\n'
    fi
    cpr::report manifestErrors "$errors$LAYOUT_ERROR"
    # Every upgrade creates this directory before it changes anything.
    [ -d "$ROOT/etc/kubernetes/tmp" ] || return 0
    for file in "$ROOT"/proc/[0-9]*/comm; do
        read -r value 2>/dev/null <"$file" || continue
        [ "$value" = kubeadm ] || continue
        mapfile -d '' words 2>/dev/null <"${file%comm}cmdline" || continue
        if [[ " ${words[*]} " =~ \ upgrade\ (.*\ )?(apply|node)\  ]]; then
            cpr::report upgrading yes
            return
        fi
    done
}

# Docker installs containerd too.
kubeadm::guess_runtime_unit() {
    if command -v crio >/dev/null; then
        echo crio
    elif command -v cri-dockerd >/dev/null; then
        echo cri-docker
    else
        echo containerd
    fi
}

# Arguments: COMPONENTS
kubeadm::component_namespaces() {
    echo kube-system
}

# --- The kubelet ---

kubeadm::report_kubelet_layout() {
    local runtime
    cpr::report paths.kubeconfig "${KUBELET_KUBECONFIG#"$ROOT"}"
    cpr::report paths.bootstrap "${BOOTSTRAP_KUBECONFIG#"$ROOT"}"
    cpr::report paths.clientCertificate "${KUBELET_CERT#"$ROOT"}"
    if platform::etcd_would_start_empty; then
        cpr::report etcdWouldStartEmpty yes
    fi
    if runtime=$(node::runtime_unit); then
        cpr::report runtimeUnit "$runtime"
    elif [ -d "$ROOT/run/crio" ]; then
        cpr::report runtimeUnit crio
    else
        cpr::report runtimeUnit containerd
    fi
}

# Arguments: yes|no
kubeadm::report_kubelet_issuer() {
    issuer::report "$1"
}

# kubeadm keeps the CA keys and its admin kubeconfigs in /etc/kubernetes, so only the kubelet's files there count.
kubeadm::find_credential_paths() {
    local kubelet=$ROOT/var/lib/kubelet file
    CREDENTIAL_PATHS=("$kubelet")
    for file in "$KUBELET_KUBECONFIG" "$KUBELET_KUBECONFIG".cpr-* "$BOOTSTRAP_KUBECONFIG" "$KUBELET_PKI"; do
        if [ -e "$file" ] && [[ $file != "$kubelet"/* ]]; then
            CREDENTIAL_PATHS+=("$file")
        fi
    done
}

kubeadm::follow_embedded_certificate() {
    local CONTEXT
    if [ ! -e "$KUBELET_KUBECONFIG" ] || ! kubeconfig::read_simple "$KUBELET_KUBECONFIG" ||
        [ -z "${CONTEXT[FIELD_CERT_DATA]}" ]; then
        return 0
    fi
    { base64 -d <<<"${CONTEXT[FIELD_CERT_DATA]}" && echo &&
        base64 -d <<<"$CONTEXT_KEY_DATA"; } >"$WORK_DIR/embedded-pair" 2>/dev/null || :
    KUBELET_CERT=$WORK_DIR/embedded-current
    ln -sf embedded-pair "$KUBELET_CERT"
}

kubeadm::print_kubelet_certificate() {
    if grep -qs client-certificate-data "$KUBELET_KUBECONFIG"; then
        awk '$1 == "client-certificate-data:" { print $2 }' "$KUBELET_KUBECONFIG" | base64 -d
    else
        cat "$KUBELET_CERT"
    fi
}

# The kubelet starts that API server itself, so after a reboot there is nothing to query.
# Arguments: PEM
kubeadm::own_api_would_accept() {
    local OWN_API_URL OWN_API_CLIENT_CA exit_code=0
    kubeconfig::find_own_server
    [ "$API_URL" = "$OWN_API_URL" ] || return 1
    curl -q -gsk --noproxy '*' -m 3 -o /dev/null "$OWN_API_URL/livez" || exit_code=$?
    [ "$exit_code" = 7 ] &&
        openssl verify -partial_chain -purpose sslclient -CAfile "$OWN_API_CLIENT_CA" "$1" >/dev/null 2>&1
}

# A kubeadm node needs none once it has a certificate.
kubeadm::needs_bootstrap_kubeconfig() { return 1; }

# --- The API server and certificates ---

# admin.conf names the load balancer, and kubeadm's serving certificate does not cover localhost.
# Arguments: [KUBECTL_FLAG...]
kubeadm::find_admin_access() {
    ADMIN_KUBECONFIG=$ROOT/etc/kubernetes/admin.conf
    ADMIN_FLAGS=("--server=$LOCAL_API_URL" --tls-server-name=kubernetes.default.svc)
}

kubeadm::audit_logs() {
    api_server::file_of_flag audit-log-path
}

kubeadm::encryption_configs() {
    api_server::file_of_flag encryption-provider-config
}

kubeadm::print_certificates() {
    pki::print_all
}

kubeadm::report_installer() {
    if command -v kubeadm >/dev/null; then
        cpr::report kubeadm "$(timeout 10 kubeadm version -o short 2>/dev/null || :)"
    fi
}

kubeadm::installer_version() {
    kubeadm version -o short
}

# Arguments: DIRECTORY
kubeadm::renew_certificates() {
    timeout 150 kubeadm certs renew all --rootfs "$1" --config /kubeadm.yaml
}
