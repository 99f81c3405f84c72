# quarantine-etcd.sh NODE: stops etcd on this master and moves its data to this run's quarantine. Each step is
# idempotent, so the script can resume after being killed at any point. On kubeadm, etcd stays stopped.
# uses: etcd-stop

NODE=$1
cpr::expect_node "$NODE"
etcd::lock_data
cpr::refuse_if_aborted
etcd::require_movable_data

# Reports the result and exits.
# Arguments: CHANGED
finish() {
    cpr::report changed "$1"
    cpr::report directory "${QUARANTINE_DIR#"$ROOT"}"
    if [ -e "$QUARANTINE_DIR/member" ]; then
        cpr::report data moved
    else
        cpr::report data none
    fi
    cpr::finish ok
}

if [ -e "$QUARANTINE_DIR/done" ]; then
    etcd::restore_manifest
    finish no
fi
mkdir -p "$QUARANTINE_DIR"
sync "${QUARANTINE_DIR%/*}"
# If the data was already moved, anything now in the data directory is new and must stay.
if [ ! -e "$QUARANTINE_DIR/member" ]; then
    etcd::remove_manifest
    etcd::stop
    if [ -e "$MEMBER_DIR" ]; then
        mv -nT "$MEMBER_DIR" "$QUARANTINE_DIR/member"
        if [ -e "$MEMBER_DIR" ]; then
            cpr::fail "${MEMBER_DIR#"$ROOT"} was not moved"
        fi
        sync -f "$ETCD_DATA_DIR"
        cpr::log "moved ${MEMBER_DIR#"$ROOT"} to ${QUARANTINE_DIR#"$ROOT"}/member"
    fi
fi
etcd::restore_manifest
: >"$QUARANTINE_DIR/done"
sync "$QUARANTINE_DIR/done" "$QUARANTINE_DIR"
finish yes
