# change-machine.sh NODE delete|remove-hook NAME UID: deletes the Machine NAME, or removes the etcd operator's preDrain
# hook from it once it is being deleted. Both happen only if it has that UID. cpr's own roles cannot change a Machine.
# uses: admin-api

cpr::expect_node "$1"
[[ $3 =~ ^[a-z0-9][a-z0-9.-]*$ && $4 =~ ^[A-Za-z0-9-]+$ ]] || cpr::refuse "'$3' and '$4' do not identify a Machine"
machine=(machines.machine.openshift.io "$3" --namespace openshift-machine-api)
admin_api::kubectl get "${machine[@]}" --ignore-not-found -o json >"$WORK_DIR/machine" ||
    cpr::abort unknown "could not read the Machine $3: $(cpr::last_error)"
state=$(jq -rs --arg uid "$4" \
    '.[0].metadata | if .uid != $uid then "gone" elif .deletionTimestamp then "deleting" else "present" end' \
    "$WORK_DIR/machine")
changed=no
case $2:$state in
delete:present)
    path=/apis/machine.openshift.io/v1beta1/namespaces/openshift-machine-api/machines/$3
    admin_api::kubectl delete --raw "$path" -f - >/dev/null \
        <<<'{"apiVersion": "v1", "kind": "DeleteOptions", "preconditions": {"uid": "'"$4"'"}}' ||
        cpr::abort unknown "could not delete the Machine $3: $(cpr::last_error)"
    cpr::log "deleted the Machine $3"
    changed=yes
    ;;
remove-hook:deleting)
    # The tests make the patch fail if the Machine or its hooks have changed since they were read.
    patch=$(jq -c '{name: "EtcdQuorumOperator", owner: "clusteroperator/etcd"} as $hook | .metadata.uid as $uid
        | .spec.lifecycleHooks.preDrain // [] | map(. == $hook) | index(true) // empty
        | "/spec/lifecycleHooks/preDrain/\(.)" as $path
        | [{op: "test", path: "/metadata/uid", value: $uid}, {op: "test", path: $path, value: $hook},
            {op: "remove", path: $path}]' "$WORK_DIR/machine")
    if [ -n "$patch" ]; then
        admin_api::kubectl patch "${machine[@]}" --type=json --patch "$patch" >/dev/null ||
            cpr::abort unknown "could not remove the hook from the Machine $3: $(cpr::last_error)"
        cpr::log "removed the etcd hook from the Machine $3"
        changed=yes
    fi
    ;;
remove-hook:present) cpr::refuse "the Machine $3 is not being deleted" ;;
delete:* | remove-hook:gone) ;;
*) cpr::fail "'$2' is not a valid change of a Machine" ;;
esac
cpr::report changed "$changed"
cpr::finish ok
