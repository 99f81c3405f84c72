# This node's paths and ports, which platform::find_layout sets.

# Where OpenShift keeps the files of its static pods, and its admin kubeconfigs.
STATIC_POD_RESOURCES=$ROOT/etc/kubernetes/static-pod-resources
ADMIN_KUBECONFIG_DIR=$STATIC_POD_RESOURCES/kube-apiserver-certs/secrets/node-kubeconfigs
# The kubelet's certificate directory, and the symlink in it to the current client certificate and key.
declare KUBELET_PKI KUBELET_CERT
# The kubelet's two kubeconfigs.
declare KUBELET_KUBECONFIG BOOTSTRAP_KUBECONFIG
# This master's API server.
declare API_MANIFEST LOCAL_API_URL
# The etcd pod.
declare ETCD_MANIFEST ETCD_NAMESPACE
# POD_FLAGS and POD_SETTINGS of that pod, if its manifest is parsed.
declare -A ETCD_FLAGS=()
declare -A ETCD_POD=()
# etcd's directories on the node, and the first as its container sees it.
declare ETCD_DATA_DIR ETCD_WAL_DIR ETCD_DATA_DIR_IN_POD
# The local member's endpoints.
declare ETCD_URL ETCD_PEER_PORT ETCD_READYZ_URL ETCD_HEALTH_URL
# The URL of its JSON gateway, and the credential for it. See platform::find_etcd_gateway.
ETCD_GATEWAY=''
declare ETCD_CA ETCD_CERT ETCD_KEY
# See platform::find_etcd_serving_certificate.
declare ETCD_SERVING_CERT ETCD_SERVING_KEY
# The servers, if etcd is external or runs under systemd.
EXTERNAL_ETCD=''
# Key prefixes that only an empty cluster lacks. None if the platform never starts an empty cluster.
INSTALLER_KEYS=()
# Why etcd's manifest is not understood. The paths and ports are then defaults, which are good enough only for probes.
LAYOUT_ERROR=''

# Refuses if etcd's paths are only defaults.
etcd::require_known_layout() {
    if [ -n "$LAYOUT_ERROR" ]; then
        cpr::refuse "the location of etcd's data is unknown: $LAYOUT_ERROR"
    fi
}

# Succeeds if the WAL is not in its default place in the data directory.
etcd::has_separate_wal() {
    [ "$ETCD_WAL_DIR" != "$ETCD_DATA_DIR/member/wal" ]
}

# Succeeds if there is a WAL file, which is how etcd decides whether it has data.
etcd::has_wal() {
    local file
    for file in "$ETCD_WAL_DIR"/*.wal; do
        if [ -f "$file" ]; then
            return 0
        fi
    done
    return 1
}

# Refuses if etcd would start as a new, empty cluster.
# Call before anything that lets the kubelet start containers.
etcd::refuse_empty_start() {
    if [ -e "$ETCD_MANIFEST" ]; then
        etcd::require_known_layout
    fi
    if platform::etcd_would_start_empty; then
        cpr::refuse "${ETCD_DATA_DIR#"$ROOT"} has no data, so the kubelet would start a new, empty etcd cluster"
    fi
}
