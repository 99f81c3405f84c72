# read-leases.sh NODE [KUBELET...]: reports the renewal time of the leader Leases and of these nodes' Leases, from the
# local API server. Read-only, takes no lock.
# uses: own-api
node=$1
shift
expect_node "$node"
open_api
leases=''
read_lease() { # NAMESPACE NAME
    ask_api "/apis/coordination.k8s.io/v1/namespaces/$1/leases/$2" --fail -o "$work/lease" ||
        end_with unknown "could not read the Lease $1/$2: $(last_error)"
    leases+="$1/$2 $(jq -r '.spec.renewTime // "never"' "$work/lease")"$'\n'
}
for component in kube-controller-manager kube-scheduler; do
    read_manifest "$manifests/$component.yaml"
    [ "${flag[leader-elect]:-}" = false ] ||
        read_lease "${flag[leader-elect-resource-namespace]:-kube-system}" "${flag[leader-elect-resource-name]:-$component}"
done
for kubelet; do read_lease kube-node-lease "$kubelet"; done
say leases "$leases"
end ok
