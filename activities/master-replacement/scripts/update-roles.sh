# update-roles.sh NODE OLD NEW: where cpr's roles name the scheduler pod or the etcd Secrets of the master OLD, names
# those of NEW instead. cpr itself has no permission to change roles.
# uses: admin-api

cpr::expect_node "$1"
admin_api::kubectl get roles,clusterroles --all-namespaces -o json >"$WORK_DIR/roles" ||
    cpr::abort unknown "could not read the roles: $(cpr::last_error)"
jq -c --arg old "$2" --arg new "$3" '
    def rename: . as $name
        | (("kube-scheduler", "openshift-kube-scheduler", "etcd-peer", "etcd-serving", "etcd-serving-metrics")
            | select("\(.)-\($old)" == $name) | "\(.)-\($new)") // $name;
    .items[] | select(.metadata.name | startswith("control-plane-recovery:")) | . as $before
    | (.rules[]? | select(.resourceNames) | .resourceNames) |= map(rename) | select(. != $before)' \
    "$WORK_DIR/roles" >"$WORK_DIR/changed"
if [ -s "$WORK_DIR/changed" ]; then
    admin_api::kubectl replace --validate=false -f "$WORK_DIR/changed" >/dev/null ||
        cpr::abort unknown "could not update the roles: $(cpr::last_error)"
fi
cpr::report output "cpr's roles no longer name $2"
cpr::finish ok
