# update-config-maps.sh NODE run|rollback OLD NEW: replaces the address in kubeadm's ConfigMaps, through this master's
# API server. They have it only if it was the cluster's endpoint, or one of the extra names or flags.
# uses: file-changes admin-api address-text

changes::begin "$1" "$2" update-config-maps
MODE=$2
address::set "$3" "$4"
UPDATED=''

# Prints the HTTP status, and writes the body to $WORK_DIR/response.
# Arguments: PATH [CURL_ARGUMENT...]
call() {
    admin_api::request "$@" -o "$WORK_DIR/response" -w '%{http_code}' || :
}

# Exits unless the status is 200.
# Arguments: STATUS ACTION
require_ok() {
    [ "$1" = 200 ] || cpr::fail "could not $2: HTTP status $1"
}

# Waits for the API server, which has only just been started.
await_api() {
    local tries status=000 deadline=$((SECONDS + 180 * TIMEOUT_FACTOR))
    admin_api::connect
    for ((tries = 0; tries < 360 && SECONDS < deadline; tries++)); do
        status=$(call /readyz -m 5)
        if [ "$status" = 200 ]; then
            return 0
        fi
        sleep 0.5
    done
    cpr::fail "the API server on $NODE is not ready: HTTP status $status"
}

# Changes one key of a ConfigMap, or changes it back. Keeps the old value in STEP_DIR.
# Arguments: NAMESPACE NAME KEY
update() {
    local path=/api/v1/namespaces/$1/configmaps/$2 original=$STEP_DIR/$2 status
    local current=$WORK_DIR/current wanted=$WORK_DIR/wanted
    status=$(call "$path")
    if [ "$status" = 404 ]; then
        return 0
    fi
    require_ok "$status" "read the ConfigMap $1/$2"
    jq -nj --arg key "$3" 'input.data[$key] // ""' "$WORK_DIR/response" >"$current"
    if [ "$MODE" = run ]; then
        address::replace <"$current" >"$wanted"
        if ! cmp -s "$current" "$wanted"; then
            changes::install "$current" "$original"
        fi
    elif [ -e "$original" ]; then
        wanted=$original
        cmp -s "$current" "$original" || address::replace <"$original" | cmp -s "$current" - ||
            cpr::refuse "the ConfigMap $1/$2 was edited after this run changed it"
    fi
    [ -e "$original" ] || return 0
    jq -n --arg path "/data/$3" --rawfile from "$current" --rawfile to "$wanted" \
        '[{op: "test", path: $path, value: $from}, {op: "replace", path: $path, value: $to}]' >"$WORK_DIR/patch"
    status=$(call "$path" -X PATCH -H 'Content-Type: application/json-patch+json' --data-binary "@$WORK_DIR/patch")
    require_ok "$status" "update the ConfigMap $1/$2"
    UPDATED+="${UPDATED:+, }$2"
}

if [ "$MODE" = run ]; then
    address::require_moved
fi
await_api
update kube-public cluster-info kubeconfig
update kube-system kubeadm-config ClusterConfiguration
update kube-system kube-proxy kubeconfig.conf
# kube-proxy reads its kubeconfig only at startup. A rolling restart would stall at the first disconnected node.
if [ -e "$STEP_DIR/kube-proxy" ]; then
    require_ok "$(call '/api/v1/namespaces/kube-system/pods?labelSelector=k8s-app%3Dkube-proxy' -X DELETE)" \
        'restart kube-proxy'
fi
[ -n "$UPDATED" ] || changes::finish "no ConfigMap has the address $OLD_ADDRESS"
changes::finish "changed $UPDATED"
