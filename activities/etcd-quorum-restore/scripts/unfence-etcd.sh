# unfence-etcd.sh NODE: restores the data and manifest that this run quarantined, and removes the prepared data. The
# caller must start with the master that was to be restored: once that master is marked as aborted, the restored etcd
# can never start, so the old members can safely return.
# uses: etcd-tools-pod

NODE=$1
cpr::expect_node "$NODE"
etcd::lock_data
if restore::has_started; then
    cpr::refuse 'this run has already started etcd on this node: the old members would form a second cluster'
fi
etcd::mark_run_aborted
etcd_tools::stop_pod
changed=no
if [ -d "$QUARANTINE_DIR" ]; then
    changed=yes
fi
if [ -e "$QUARANTINE_DIR/member" ]; then
    etcd::stop
    if [ -e "$MEMBER_DIR" ]; then
        cpr::refuse "there is other data in ${MEMBER_DIR#"$ROOT"}: the old data stays in ${QUARANTINE_DIR#"$ROOT"}"
    fi
    if [ -e "$QUARANTINE_DIR/revision.json" ]; then
        mv -fT "$QUARANTINE_DIR/revision.json" "$ETCD_DATA_DIR/revision.json"
    fi
    mv -T "$QUARANTINE_DIR/member" "$MEMBER_DIR"
    sync -f "$ETCD_DATA_DIR"
    cpr::log "restored ${MEMBER_DIR#"$ROOT"}"
fi
etcd::restore_manifest
rm -rf "$PREPARED_DIR" "$RUN_DIR/.snapshot.new" "$SAVED_MANIFEST" "$SAVED_MANIFEST".* "$QUARANTINE_DIR/revision.json" \
    "$RESTORES_DIR/$CPR_RUN".{revision,pods} "$ETCD_DATA_DIR/.cpr-snapshot-$CPR_RUN".*
if [ -d "$QUARANTINE_DIR" ]; then
    rmdir --ignore-fail-on-non-empty "$QUARANTINE_DIR"
fi
cpr::report changed $changed
cpr::finish ok
