# The platform functions for OpenShift that observe, stop and start etcd. platform.sh describes them.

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
