# restart-runtime.sh NODE ATTEMPT OTHERS [HANG [ETCD]]: restarts a hung container runtime or starts a stopped one, at
# most once per ATTEMPT. OTHERS is `well`, or the reason why this node must not be touched now. Refuses if containers
# would be killed. HANG is from examine-kubelet.sh. If the cluster has another fault, ETCD is `keep-etcd` for a member
# that the quorum may need, or `start-etcd` for one that is down.
# uses: kubelet-stalled restart

NODE=$1
attempt=$2
others=$3
cpr::expect_node "$NODE"
cpr::lock
stalled::refuse_if_aborted
[[ $attempt =~ ^[0-9]{1,15}$ ]] || cpr::fail "attempt '$attempt' is not a number"
MARKER=$RUN_DIR/restart-runtime-$attempt
if [ ! -e "$MARKER" ]; then
    NOTHING_CHANGED=yes
fi
stalled::find_runtime
[ -n "$RUNTIME_UNIT" ] || cpr::refuse 'could not determine the container runtime unit on this node'
cpr::report unit "$RUNTIME_UNIT"

# Succeeds if the runtime can list its containers.
runtime_responds() {
    [ "$(stalled::probe_runtime)" = answers ]
}

# Waits for the new process, reports the result and exits.
# Arguments: CHANGED
finish_when_started() {
    if ! systemd::await_start "$RUNTIME_UNIT" "$(<"$MARKER")" 45 runtime_responds; then
        if [ "${UNIT_STATE[ActiveState]}" = deactivating ]; then
            cpr::abort unknown "$RUNTIME_UNIT is still stopping; systemd kills it after ${UNIT_STATE[TimeoutStopUSec]:-its stop timeout}"
        fi
        cpr::abort unknown "$RUNTIME_UNIT was still unresponsive 45 s after its restart: it is ${UNIT_STATE[ActiveState]}, ${UNIT_STATE[SubState]}"
    fi
    cpr::report changed "$1"
    cpr::finish ok
}

if [ -e "$MARKER" ]; then
    # CRI-O closes its socket immediately, then waits for open calls until systemd kills it.
    if systemd::has_restarted "$RUNTIME_UNIT" active "$MARKER" ||
        systemd::has_restarted "$RUNTIME_UNIT" activating "$MARKER" ||
        [ "${UNIT_STATE[ActiveState]}" = deactivating ]; then
        finish_when_started no
    fi
fi
systemd::probe "$RUNTIME_UNIT"
if [ "${UNIT_STATE[LoadState]}" = masked ]; then
    cpr::refuse "$RUNTIME_UNIT.service is masked: it was disabled on purpose"
fi
if ! systemd::is_stopped; then
    stalled::probe_twice "${4:-}"
    systemd::probe "$RUNTIME_UNIT"
    case $RUNTIME_STATE in
    answers)
        cpr::report changed no
        cpr::finish ok
        ;;
    silent) ;;
    *) cpr::refuse "$RUNTIME_UNIT is neither stopped nor hung: $RUNTIME_STATE" ;;
    esac
    # With any other KillMode, systemd kills the unit's whole cgroup, which may include the container shims.
    if [ "${UNIT_STATE[KillMode]}" != process ]; then
        group=$ROOT/sys/fs/cgroup${UNIT_STATE[ControlGroup]}
        if [ ! -d "$group" ]; then
            group=$ROOT/sys/fs/cgroup/systemd${UNIT_STATE[ControlGroup]}
        fi
        find "$group" -name cgroup.procs -exec cat {} + >"$WORK_DIR/processes"
        if [ ! -s "$WORK_DIR/processes" ]; then
            cpr::refuse "could not determine whether restarting $RUNTIME_UNIT would kill its containers: no process is listed in ${group#"$ROOT"}"
        fi
        while read -r pid; do
            read -r name 2>/dev/null <"$ROOT/proc/$pid/comm" || continue
            case $name in
            containerd-shim* | conmon*)
                cpr::refuse \
                    "restarting $RUNTIME_UNIT would kill its containers: its KillMode is ${UNIT_STATE[KillMode]}"
                ;;
            esac
        done <"$WORK_DIR/processes"
    fi
fi
[ "$others" = well ] || cpr::refuse "$others"
etcd::refuse_empty_start
if [ "${5:-}" = start-etcd ]; then
    restart::require_safe_etcd
fi
# The kubelet applies a changed manifest as soon as the runtime responds. It creates a file in this directory for each
# container that it starts.
if [ "${5:-}" = keep-etcd ]; then
    started=$(stat -c %Y "$ROOT"/var/lib/kubelet/pods/*/containers/etcd 2>/dev/null | sort -n | tail -n1) || :
    if [ ! -e "$ETCD_MANIFEST" ] || [ "$(stat -c %Y "$ETCD_MANIFEST")" -gt "${started:-0}" ]; then
        cpr::refuse "${ETCD_MANIFEST#"$ROOT"} may have changed since etcd started, and the quorum needs this member. If it has not, or a short outage is acceptable, run \`sudo systemctl restart $RUNTIME_UNIT\`, then retry"
    fi
fi
stalled::record_restart "$MARKER"
systemd::restart "$RUNTIME_UNIT"
cpr::log "restarted $RUNTIME_UNIT"
finish_when_started yes
