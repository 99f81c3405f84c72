# Stands before the scripts that ask the API server of this master alone. They use the node's own kubeconfig for recoveries, which never
# leaves it: the restored data may be older than the rights of cpr.
open_api() {
    local kubectl tries
    kubectl=$(command -v kubectl || command -v oc)
    # A proxy, because kubectl itself cannot ask for metadata alone. It ends with this script, however that ends.
    setpriv --pdeathsig KILL "$kubectl" --kubeconfig="$admin_kubeconfigs/localhost-recovery.kubeconfig" proxy --unix-socket="$work/api" \
        >/dev/null 2>&1 3>&- 4>&- &
    for ((tries = 0; tries < 100; tries++)); do [ ! -S "$work/api" ] || return 0; sleep 0.2; done
    end_with unknown "its API server cannot be asked with ${admin_kubeconfigs#"$root"}/localhost-recovery.kubeconfig"
}
ask_api() { curl -q -sS --noproxy '*' -m 30 --unix-socket "$work/api" "${@:2}" "http://localhost$1"; } # PATH [CURL ARGUMENTS]
