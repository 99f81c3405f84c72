# start-units.sh NODE run|rollback (UNIT start|enable)...: starts stopped units, in this order, and enables some.
# uses: file-changes restart

MODE=$2
changes::begin "$1" "$MODE" start-units
shift 2
DONE=''

# Starts a unit unless it is running. The markers keep a rollback from undoing what somebody else did.
# Arguments: UNIT start|enable
start() {
    systemd::probe "$1"
    systemd::require_state
    [ "${UNIT_STATE[LoadState]}" = loaded ] || cpr::refuse "$1.service is ${UNIT_STATE[LoadState]}"
    if [ "$2" = enable ]; then
        changes::set_unit "$1" enable
    fi
    if systemd::is_stopped; then
        cpr::write_file "$STEP_DIR/$1.started" ''
        restart::unit "$1"
    fi
}

if [ "$MODE" = rollback ]; then
    for marker in "$STEP_DIR"/*.started; do
        if [ -e "$marker" ]; then
            systemctl stop "$(basename "$marker" .started)"
        fi
    done
    changes::restore
    changes::finish 'returned the services to their previous state'
fi

restart::require_safe_etcd
while [ $# != 0 ]; do
    start "$1" "$2"
    DONE+=${DONE:+ and }$1
    shift 2
done
# Without its runtime, the kubelet has exited, and systemd waits ten seconds before each restart.
systemd::probe kubelet
if [ "${UNIT_STATE[SubState]:-}" = auto-restart ]; then
    restart::unit kubelet
fi
changes::finish "started $DONE"
