# force-revision.sh NODE KIND VERSION REASON: sets spec.forceRedeploymentReason of KINDs/cluster to REASON, if that object
# still has the resourceVersion VERSION, which the worker has checked. Otherwise it reports `outdated`. cpr's own roles
# cannot patch these objects, because that permission is equal to cluster-admin.
# uses: admin-api

cpr::expect_node "$1"
case $2 in
kubeapiserver | kubecontrollermanager | kubescheduler) ;;
*) cpr::refuse "'$2' is not the operator of the API server, the controller manager or the scheduler" ;;
esac
[[ $3 =~ ^[0-9]+$ ]] || cpr::refuse "'$3' is not a resourceVersion"
[[ $4 == "control-plane-recovery run $CPR_RUN "* ]] || cpr::refuse "the reason '$4' does not name this run"
RESOURCE=${2}s.operator.openshift.io
CHECKED_VERSION=$3
REASON=$4

# Prints `forced` if the object has the reason, `checked` if it is the version that the worker saw, or `outdated`.
operator_state() {
    admin_api::kubectl get "$RESOURCE" cluster -o json |
        jq -er --arg version "$CHECKED_VERSION" --arg reason "$REASON" \
            'if .spec.forceRedeploymentReason == $reason then "forced"
            elif .metadata.resourceVersion == $version then "checked" else "outdated" end'
}

state=$(operator_state) || cpr::abort unknown "could not read ${2}s/cluster: $(cpr::last_error)"
changed=no
if [ "$state" = checked ]; then
    # The test covers the status too, and keeps a delayed attempt from overwriting a later reason.
    patch=$(jq -nc --arg version "$CHECKED_VERSION" --arg reason "$REASON" \
        '[{op: "test", path: "/metadata/resourceVersion", value: $version},
            {op: "add", path: "/spec/forceRedeploymentReason", value: $reason}]')
    if admin_api::kubectl patch "$RESOURCE" cluster --type=json --patch "$patch" >/dev/null; then
        state=forced
    else
        # kubectl's exit code does not tell a failed test from a lost response, but the object does.
        error=$(cpr::last_error)
        if ! state=$(operator_state) || [ "$state" = checked ]; then
            cpr::abort unknown "could not patch ${2}s/cluster: $error"
        fi
    fi
    if [ "$state" = forced ]; then
        cpr::log "forced a new revision through ${2}s/cluster"
        changed=yes
    fi
fi
cpr::report state "$state"
cpr::report changed "$changed"
cpr::finish ok
