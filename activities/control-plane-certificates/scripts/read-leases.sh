# read-leases.sh NODE [KUBELET...]: reports the renewal time of the leader Leases and of these nodes' Leases, from the
# local API server. Read-only, takes no lock.
# uses: admin-api

NODE=$1
shift
cpr::expect_node "$NODE"
admin_api::connect
LEASES=''

# Adds a line with the renewal time to LEASES.
# Arguments: NAMESPACE NAME
read_lease() {
    admin_api::request "/apis/coordination.k8s.io/v1/namespaces/$1/leases/$2" --fail -o "$WORK_DIR/lease" ||
        cpr::abort unknown "could not read the Lease $1/$2: $(cpr::last_error)"
    LEASES+="$1/$2 $(jq -r '.spec.renewTime // "never"' "$WORK_DIR/lease")"$'\n'
}

for component in kube-controller-manager kube-scheduler; do
    manifest::read "$MANIFEST_DIR/$component.yaml"
    if [ "${POD_FLAGS["leader-elect"]:-}" != false ]; then
        read_lease "${POD_FLAGS["leader-elect-resource-namespace"]:-kube-system}" \
            "${POD_FLAGS["leader-elect-resource-name"]:-$component}"
    fi
done
for kubelet; do
    read_lease kube-node-lease "$kubelet"
done
cpr::report leases "$LEASES"
cpr::finish ok
