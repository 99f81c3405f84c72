# Queries only the local API server. Uses the node's admin kubeconfig, which never leaves the node, because the
# restored data may predate cpr's RBAC permissions.
open_api() {
    local kubectl tries admin=$admin_kubeconfigs/localhost-recovery.kubeconfig server=()
    # admin.conf names the load balancer, and kubeadm's serving certificate does not cover localhost.
    [ "$platform" != kubeadm ] || admin=$root/etc/kubernetes/admin.conf server=("--server=$local_api" --tls-server-name=kubernetes.default.svc)
    kubectl=$(command -v kubectl || command -v oc)
    # Uses a proxy because kubectl cannot request metadata only. The proxy always exits with this script.
    setpriv --pdeathsig KILL "$kubectl" --kubeconfig="$admin" "${server[@]}" proxy --unix-socket="$work/api" \
        >/dev/null 2>&1 3>&- 4>&- &
    for ((tries = 0; tries < 100; tries++)); do [ ! -S "$work/api" ] || return 0; sleep 0.2; done
    end_with unknown "could not query the local API server with ${admin#"$root"}"
}
ask_api() { curl -q -sS --noproxy '*' -m 30 --unix-socket "$work/api" "${@:2}" "http://localhost$1"; } # PATH [CURL ARGUMENTS]
