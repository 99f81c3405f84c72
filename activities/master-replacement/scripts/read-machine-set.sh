# read-machine-set.sh NODE: reports the state and status of the ControlPlaneMachineSet, which cpr's roles do not cover.
# uses: admin-api

cpr::expect_node "$1"
kind=controlplanemachinesets.machine.openshift.io
state=absent
defined=$(admin_api::kubectl get customresourcedefinition "$kind" --ignore-not-found -o name) ||
    cpr::abort unknown "could not read the definition of $kind: $(cpr::last_error)"
if [ -n "$defined" ]; then
    admin_api::kubectl get "$kind" --namespace openshift-machine-api -o json >"$WORK_DIR/sets" ||
        cpr::abort unknown "could not read $kind: $(cpr::last_error)"
    state=$(jq -r '.items | if . == [] then "absent" else map(.spec.state) | join(",") end' "$WORK_DIR/sets")
    # The template is left out, because it is large and may describe the cloud account.
    summary=$(jq -c '.items[0] // {} | {metadata: (.metadata | {uid, generation, deletionTimestamp}),
        spec: (.spec | {replicas, strategy}), status}' "$WORK_DIR/sets")
    cpr::report set "$summary"
fi
cpr::report state "$state"
cpr::finish ok
