# join-etcd.sh NODE start PEER_URL ROLE OTHERS: starts etcd without data, as the learner that was just added at
# PEER_URL.
# This run must have stopped etcd here. OTHERS: the other members, as in --initial-cluster.
# join-etcd.sh NODE finish: restarts the API server, unless `start` did: its cache may hold the old member's data.
# uses: etcd-stop

NODE=$1
phase=$2
PEER_URL=${3:-}
ROLE=${4:-}
OTHERS=${5:-}
cpr::expect_node "$NODE"
etcd::lock_data
cpr::refuse_if_aborted
CHANGED=no
# etcd was already stopped when this run began.
if [ ! -e "$SAVED_MANIFEST" ]; then
    SAVED_MANIFEST=$LAST_ETCD_MANIFEST
fi

# Keeps every other setting of the manifest. With `existing`, etcd never starts a cluster of its own again.
write_joining_manifest() {
    local members=$OTHERS,${ETCD_FLAGS[name]:-}=$PEER_URL template=${ETCD_POD[joinTemplate]:-}
    if [ "${ETCD_FLAGS["initial-advertise-peer-urls"]:-}" != "$PEER_URL" ]; then
        cpr::refuse "the etcd manifest does not have the peer URL $PEER_URL"
    fi
    if ! [[ $members =~ ^([A-Za-z0-9._-]+=https?://[][A-Za-z0-9.:-]+,?)+$ ]]; then
        cpr::refuse "'$members' is not a valid member list"
    fi
    [ -n "$template" ] || cpr::refuse 'the etcd manifest has no --initial-cluster flag that can be edited'
    printf %s "${template//@CPR,MEMBERS@/$members}" >"$WORK_DIR/etcd.yaml"
    SAVED_MANIFEST=$WORK_DIR/etcd.yaml
}

# The `start` phase.
start_learner() {
    if [ ! -e "$QUARANTINE_DIR/joining" ]; then
        [ "$ROLE" = learner ] || cpr::refuse "a $ROLE is listed at $PEER_URL, but this run has not started etcd here"
        if [ ! -e "$SAVED_MANIFEST" ] || [ -e "$ETCD_MANIFEST" ]; then
            cpr::refuse \
                "${ETCD_MANIFEST#"$ROOT"} was recreated in the meantime: move it to ${LAST_ETCD_MANIFEST#"$ROOT"}"
        fi
        if [ -e "$MEMBER_DIR" ]; then
            cpr::refuse "data has appeared in ${MEMBER_DIR#"$ROOT"} since etcd was stopped: move it elsewhere"
        fi
        : >"$QUARANTINE_DIR/joining"
        sync "$QUARANTINE_DIR"
    fi
    if [ ! -e "$ETCD_MANIFEST" ]; then
        write_joining_manifest
        etcd::install_manifest || cpr::fail "${ETCD_MANIFEST#"$ROOT"} could not be written"
        CHANGED=yes
    fi
    # The kubelet first updates the mirror pod, and waits minutes for an API server that has no etcd.
    etcd::restart_kubelet_unless_started 0
    if [ "$KUBELET_RESTARTED" != no ]; then
        : >"$QUARANTINE_DIR/api-server-restarted"
    fi
}

# The `finish` phase.
finish_join() {
    if [ ! -d "$QUARANTINE_DIR" ] || [ -e "$QUARANTINE_DIR/joined" ]; then
        return 0
    fi
    if [ ! -e "$QUARANTINE_DIR/api-server-restarted" ]; then
        etcd::stop_api_server
    fi
    container::clear_back_off 'kube-system/kube-(apiserver|controller-manager|scheduler)' >/dev/null ||
        container::abort_unresponsive
    : >"$QUARANTINE_DIR/joined"
    CHANGED=yes
}

case $phase in
start) start_learner ;;
finish) finish_join ;;
*) cpr::fail "'$phase' is not a valid phase" ;;
esac
cpr::report changed "$CHANGED"
cpr::finish ok
