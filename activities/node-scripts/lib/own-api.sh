# Queries only the local API server. Uses the node's recovery kubeconfig, which never leaves the node, because the
# restored data may predate cpr's RBAC permissions.
open_api() {
    local kubectl tries
    kubectl=$(command -v kubectl || command -v oc)
    # Uses a proxy because kubectl cannot request metadata only. The proxy always exits with this script.
    setpriv --pdeathsig KILL "$kubectl" --kubeconfig="$admin_kubeconfigs/localhost-recovery.kubeconfig" proxy --unix-socket="$work/api" \
        >/dev/null 2>&1 3>&- 4>&- &
    for ((tries = 0; tries < 100; tries++)); do [ ! -S "$work/api" ] || return 0; sleep 0.2; done
    end_with unknown "could not query the local API server with ${admin_kubeconfigs#"$root"}/localhost-recovery.kubeconfig"
}
ask_api() { curl -q -sS --noproxy '*' -m 30 --unix-socket "$work/api" "${@:2}" "http://localhost$1"; } # PATH [CURL ARGUMENTS]
