# Queries one API server, by default the local one. Uses the node's admin kubeconfig, because the
# restored data may predate cpr's RBAC permissions.

# The output of platform::find_admin_access.
declare ADMIN_KUBECONFIG ADMIN_FLAGS

# Starts a proxy for admin_api::request, or exits.
# Arguments: [KUBECTL_FLAG...]
# shellcheck disable=SC2120 # most scripts pass no flags
admin_api::connect() {
    local kubectl tries
    platform::find_admin_access "$@"
    kubectl=$(command -v kubectl || command -v oc)
    # Uses a proxy because kubectl cannot request metadata only. The proxy always exits with this script.
    setpriv --pdeathsig KILL "$kubectl" --kubeconfig="$ADMIN_KUBECONFIG" "${ADMIN_FLAGS[@]}" proxy \
        --unix-socket="$WORK_DIR/api" >/dev/null 2>&1 3>&- 4>&- &
    for ((tries = 0; tries < 100; tries++)); do
        if [ -S "$WORK_DIR/api" ]; then
            return 0
        fi
        sleep 0.2
    done
    cpr::abort unknown "could not query the local API server with ${ADMIN_KUBECONFIG#"$ROOT"}"
}

# Prints the response.
# Arguments: PATH [CURL_ARGUMENT...]
admin_api::request() {
    curl -q -sS --noproxy '*' -m 30 --unix-socket "$WORK_DIR/api" "${@:2}" "http://localhost$1"
}

# Runs kubectl against the local API server. Needs no proxy.
# Arguments: ARGUMENT...
admin_api::kubectl() {
    platform::find_admin_access
    "$(command -v kubectl || command -v oc)" --kubeconfig="$ADMIN_KUBECONFIG" "${ADMIN_FLAGS[@]}" \
        --cache-dir="$WORK_DIR/kubectl" --request-timeout=20s "$@"
}
