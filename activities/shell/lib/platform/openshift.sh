# The platform functions for OpenShift. platform.sh describes them. Those that start with _ are private.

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

# --- Observing etcd ---

openshift::find_etcd_gateway() {
    local certificates=$STATIC_POD_RESOURCES/etcd-certs file=$ETCD_MANIFEST pod=''
    ETCD_GATEWAY=$ETCD_URL
    ETCD_CERT=$certificates/secrets/etcd-all-certs/etcd-peer-$NODE.crt
    ETCD_KEY=${ETCD_CERT%.crt}.key
    ETCD_CA=$certificates/configmaps/etcd-all-bundles/server-ca-bundle.crt
    if [ ! -e "$ETCD_CA" ]; then
        ETCD_CA=$certificates/configmaps/etcd-serving-ca/ca-bundle.crt
    fi
    if [ ! -f "$file" ]; then
        file=$(openshift::last_etcd_manifest)
    fi
    if [ -f "$file" ]; then
        IFS= read -rd '' -n 4194304 pod <"$file" || :
    fi
    # etcd may be configured to serve HTTP and gRPC on separate ports.
    if [[ $pod =~ --listen-client-http-urls=[^\ ]*:([0-9]+) ]]; then
        ETCD_GATEWAY=https://localhost:${BASH_REMATCH[1]}
    fi
}

# The pod sets ETCDCTL_ENDPOINTS, and etcdctl refuses --endpoints in addition to it.
# Arguments: SECONDS COMMAND...
openshift::exec_in_etcd() {
    container::exec "$ETCD_CONTAINER" "$1" env "ETCDCTL_ENDPOINTS=${ETCD_ENDPOINTS:-$ETCD_URL}" \
        "${PRIORITY_WRAPPER[@]}" "${@:2}"
}

openshift::report_etcd_pod() { :; }

openshift::report_etcd_image() { :; }

openshift::find_etcd_serving_certificate() {
    ETCD_SERVING_CERT=${ETCD_CERT%/*}/etcd-serving-$NODE.crt
    ETCD_SERVING_KEY=${ETCD_KEY%/*}/etcd-serving-$NODE.key
}

# Arguments: INVENTORY_PEERS
openshift::list_etcd_peers() {
    jq -r '.spec.containers[] | select(.name == "etcd") | .env[]
        | select(.name | endswith("_ETCD_URL_HOST")) | "\(.name) \(.value)"' "$(restore::find_manifest)"
}

openshift::report_etcd_flags() { :; }

openshift::installed_etcd_manifest() {
    openshift::last_etcd_manifest
}

# Sorted by time, not by number: after a restore, the operator resumes numbering from the snapshot's revision.
openshift::last_etcd_manifest() {
    file::newest_first "$STATIC_POD_RESOURCES"/etcd-pod-*/etcd-pod.yaml | awk 'NR == 1'
}

# --- Stopping and starting etcd ---

openshift::etcd_would_start_empty() { return 1; }

openshift::etcd_must_stay_stopped() { return 1; }

openshift::adopt_etcd_manifest() { :; }

openshift::remember_etcd_manifest() { :; }

openshift::forget_etcd_manifest() { :; }

openshift::replace_kubelet() { return 1; }

# The API server uses every member, so it can work although the local one is down.
openshift::_api_server_lacks_etcd() {
    [[ $(curl -q -gsk --noproxy '*' -m 5 "$LOCAL_API_URL/readyz" || :) == *'[-]etcd failed'* ]]
}

# A new kubelet would wait for such an API server too.
openshift::prepare_kubelet_restart() {
    if openshift::_api_server_lacks_etcd; then
        etcd::stop_api_server
    fi
}

# A changed label makes it a new pod, which the kubelet starts only after stopping the old one. A kubelet that started
# without the API never does so. Without a load balancer, it also waits minutes for an API server that has no etcd.
openshift::ensure_etcd_starts() {
    if grep -qE "$LOWERED_REVISION_LABEL" "$ETCD_MANIFEST" || openshift::_api_server_lacks_etcd; then
        etcd::restart_kubelet_unless_started 30
    fi
}

# --- etcd's tools ---

openshift::find_etcd_tools() {
    local pod
    ETCD_CONTAINER=$(etcd::list_containers "$NODE" | grep '^etcdctl' | etcd::choose_container) || :
    if [ -n "$ETCD_CONTAINER" ]; then
        return 0
    fi
    pod=$(jq '.metadata = {name: "etcd-tools", namespace: .metadata.namespace} | del(.spec.initContainers)
        | .spec.containers |= map(select(.name == "etcdctl"))' "$(restore::find_manifest)")
    etcd_tools::start_pod <<<"$pod"
}

openshift::ensure_tools_pod_starts() { :; }

openshift::use_running_etcd_tools() { :; }

openshift::find_restore_tool() {
    RESTORE_TOOL=etcdutl
}

# Arguments: PATH
openshift::path_for_etcd_tools() {
    echo "${1#"$ROOT"}"
}

# Arguments: SECONDS COMMAND...
openshift::run_etcd_tool() {
    platform::exec_in_etcd "$@"
}

# --- Backups and restores ---

# The container's /tmp, because cluster-restore.sh refuses foreign files in the data directory.
openshift::find_backup_scratch() {
    local pid
    if [ -z "$ETCD_CONTAINER" ]; then
        etcd::find_container "$NODE"
    fi
    pid=$(container::crictl 8 inspect "$ETCD_CONTAINER" | jq -ner 'input.info.pid | numbers') ||
        container::abort_unresponsive
    SCRATCH_DIR=$ROOT/proc/$pid/root/tmp/cpr-backup
    SCRATCH_DIR_FOR_TOOLS=/tmp/cpr-backup
}

# The same directories as OpenShift's cluster-backup.sh. The certificates are in etcd, and cluster-restore.sh would
# overwrite current ones with those in the archive.
openshift::_list_resources() {
    local name
    for name in kube-apiserver kube-controller-manager kube-scheduler etcd; do
        grep -oE "static-pod-resources/$name-pod-[0-9]+" "$MANIFEST_DIR/$name-pod.yaml" | sort -u | grep . || return
    done
}

# Arguments: FILE
openshift::archive_resources() {
    openshift::_list_resources >"$WORK_DIR/resources" ||
        cpr::abort unknown 'a static pod manifest is missing, or names no resource directory'
    backup::archive "$1" "$ROOT/etc/kubernetes"
}

openshift::find_site_snapshots() {
    SITE_SNAPSHOTS=()
}

openshift::static_pod_images() {
    { grep -ohE '[A-Za-z0-9./:_-]+@sha256:[0-9a-f]{64}' "$API_MANIFEST" "$(restore::find_manifest)" \
        2>/dev/null || :; } | sort -u
}

# A release is identified by its images, because no version on the node is reliable during an upgrade. Data from the
# same release references every image of these static pods. Data from another release has different digests for the same
# repository.
# Arguments: DATABASE
openshift::compare_release() {
    local image result=''
    for image in $(platform::static_pod_images); do
        if grep -qzaF "${image#*@}" "$1"; then
            result=${result:-same}
        elif grep -qzaF "${image%@*}@sha256:" "$1"; then
            echo other
            return
        else
            result=unknown
        fi
    done
    echo "${result:-unknown}"
}

openshift::find_etcd_quota() {
    ETCD_QUOTA_SETTING=ETCD_QUOTA_BACKEND_BYTES
    ETCD_QUOTA=$(jq -r --arg name "$ETCD_QUOTA_SETTING" \
        '.spec.containers[] | select(.name == "etcd") | .env[] | select(.name == $name) | .value' \
        "$(restore::find_manifest)" || :)
}

# Arguments: FILE
openshift::remember_pod_revisions() {
    restore::record pods "$(<"$1")"
}
