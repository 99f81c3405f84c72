# release-etcd.sh NODE [CURRENT TARGET]: restores a fenced master's manifest and clears the kubelet's back-off for etcd,
# which has no data and waits for the operator to add it as a learner. CURRENT and TARGET: the node's pod revisions in
# the restored data.
# uses: etcd-quorum

NODE=$1
cpr::expect_node "$NODE"
etcd::lock_data
cpr::refuse_if_aborted
changed=no
if [ ! -e "$ETCD_MANIFEST" ] && [ ! -e "$QUARANTINE_DIR/released" ]; then
    if [ -e "$MEMBER_DIR" ]; then
        cpr::refuse "data has appeared in ${MEMBER_DIR#"$ROOT"} since the node was fenced: move it elsewhere"
    fi
fi
if [ -d "$QUARANTINE_DIR" ]; then
    : >"$QUARANTINE_DIR/released"
    sync "$QUARANTINE_DIR"
fi
if [ ! -e "$ETCD_MANIFEST" ] && [ -e "$SAVED_MANIFEST" ]; then
    if [ $# -ge 3 ]; then
        restore::lower_pod_revision "$2" "$3"
    fi
    etcd::restore_manifest
    changed=yes
fi
flock -u 9
# Since OpenShift 4.18, the first start always fails, because a sidecar has not written revision.json yet.
cpr::report lastError "$(container::clear_back_off openshift-etcd/etcd || :)"
cpr::report changed $changed
cpr::finish ok
