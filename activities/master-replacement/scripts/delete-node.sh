# delete-node.sh NODE NAME UID|any: deletes the Node NAME through this master's API server, if it has that UID.
# uses: admin-api

cpr::expect_node "$1"
[[ -n $2 && $2 != "$1" ]] || cpr::refuse "the Node '$2' cannot be deleted through $1"
uid=$(admin_api::kubectl get node "$2" --ignore-not-found -o 'jsonpath={.metadata.uid}') ||
    cpr::abort unknown "could not read the Node $2: $(cpr::last_error)"
if [ -n "$uid" ]; then
    [[ $3 == any || $3 == "$uid" ]] || cpr::refuse "a kubelet has registered the Node $2 again"
    admin_api::kubectl delete --raw "/api/v1/nodes/$2" -f - >/dev/null \
        <<<'{"apiVersion": "v1", "kind": "DeleteOptions", "preconditions": {"uid": "'"$uid"'"}}' ||
        cpr::abort unknown "could not delete the Node $2: $(cpr::last_error)"
    cpr::log "deleted the Node $2"
fi
cpr::report output "deleted the Node $2"
cpr::finish ok
