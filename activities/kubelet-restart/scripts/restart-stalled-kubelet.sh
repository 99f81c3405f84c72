# restart-stalled-kubelet.sh NODE ATTEMPT OTHERS [HANG [without-api]]: starts a stopped kubelet or restarts a hung one,
# at most once per ATTEMPT. OTHERS is `well`, or the reason why this node must not be touched now. HANG is from
# examine-kubelet.sh. With `without-api`, the plan expects that the kubelet cannot reach the API yet.
# The InvocationID is recorded first. A different one means that the kubelet has been started since.
# uses: kubelet-stalled restart

NODE=$1
attempt=$2
others=$3
cpr::expect_node "$NODE"
cpr::lock
stalled::refuse_if_aborted
[[ $attempt =~ ^[0-9]{1,15}$ ]] || cpr::fail "attempt '$attempt' is not a number"
MARKER=$RUN_DIR/restart-$attempt
if [ ! -e "$MARKER" ]; then
    NOTHING_CHANGED=yes
fi

# Waits for the new process, reports the result and exits.
# Arguments: CHANGED STACKS
finish_when_started() {
    if ! systemd::await_start kubelet "$(<"$MARKER")" 40; then
        # systemd eventually kills a kubelet that ignores the stop signal.
        if [ "${UNIT_STATE[ActiveState]}" = deactivating ]; then
            cpr::abort unknown 'systemd is still waiting for the old kubelet to exit'
        fi
        systemd::fail_with_state 'the kubelet was not active 40 s after its start'
    fi
    cpr::report changed "$1"
    cpr::report stacks "$2"
    cpr::report started "${UNIT_STATE[ExecMainStartTimestamp]}"
    cpr::finish ok
}

systemd::probe kubelet
if [ "${UNIT_STATE[LoadState]:-}" = masked ]; then
    cpr::refuse 'kubelet.service is masked: it was disabled on purpose'
fi
[ "${UNIT_STATE[LoadState]:-}" = loaded ] || cpr::refuse 'kubelet.service does not exist on this node'
if [ -e "$MARKER" ]; then
    if systemd::has_restarted kubelet active "$MARKER" || systemd::has_restarted kubelet activating "$MARKER"; then
        finish_when_started no unknown
    fi
fi
# If a killed attempt has already stopped the kubelet, start it regardless of the state of the other nodes.
ended=no
if [ -e "$MARKER" ] && [ "${UNIT_STATE[ActiveState]}" != active ]; then
    ended=yes
fi
if [ $ended = no ]; then
    [ "$others" = well ] || cpr::refuse "$others"
    etcd::refuse_empty_start
fi
if [ $ended = no ] && [ "${5:-}" = without-api ]; then
    restart::require_safe_etcd
elif [ $ended = no ]; then
    stalled::test_api_access
    case $ACCEPTED in
    yes) ;;
    rejected) cpr::refuse "the API server does not accept this kubelet as $NODE, so a restart would not help" ;;
    *) cpr::refuse "a restart would not help: $API_DETAIL" ;;
    esac
fi

if [ $ended = yes ] || systemd::is_stopped; then
    hangs=no
else
    hangs=yes
    stalled::probe_before_restart "${4:-}"
    # The kubelet was restarted manually, or recovered with its runtime.
    if [ "$KUBELET_STATE" = answers ]; then
        cpr::report changed no
        cpr::report stacks no
        cpr::report started "${UNIT_STATE[ExecMainStartTimestamp]}"
        cpr::finish ok
    fi
    [ "$KUBELET_STATE" = silent ] || cpr::refuse "the kubelet is neither stopped nor hung: $KUBELET_STATE"
    if [ -n "$STUCK_STACKS" ]; then
        cpr::refuse "kubelet threads are blocked in the kernel and cannot be killed: ${STUCK_STACKS//$'\n'/; }"
    fi
fi
stalled::record_restart "$MARKER"

# SIGQUIT makes a Go program log all its stacks and exit. It precedes SIGCONT, so that a suspended kubelet does not
# briefly resume work. If the kubelet does not react, systemd kills it.
# Sets STACKS to whether they were logged.
dump_stacks() {
    local pid=${UNIT_STATE[MainPID]} pause
    STACKS=no
    # The kubelet has already been restarted.
    if systemd::has_restarted kubelet active "$MARKER"; then
        return 0
    fi
    systemctl kill --kill-who=main --signal=SIGQUIT kubelet || return 0
    systemctl kill --kill-who=main --signal=SIGCONT kubelet || :
    for pause in {1..40}; do
        systemd::probe kubelet
        [ "${UNIT_STATE[MainPID]} ${UNIT_STATE[ActiveState]}" = "$pid active" ] || break
        sleep 0.25
    done
    for pause in {1..12}; do
        if has_logged_stacks "$pid"; then
            STACKS=yes
            return 0
        fi
        sleep 0.25
    done
}

# Succeeds if the journal has stacks from this process.
# Arguments: PID
has_logged_stacks() {
    timeout 5 journalctl -u kubelet _PID="$1" --since '2 minutes ago' -o cat -q --no-pager 2>/dev/null |
        grep -c '^goroutine ' >"$WORK_DIR/stacks" || :
    [ "$(<"$WORK_DIR/stacks")" != 0 ]
}

STACKS=no
if [ "$hangs" = yes ]; then
    dump_stacks
fi
# Restart only a kubelet that is still hung, not one that was started in the meantime.
if [ "$hangs" = yes ] && ! systemd::has_restarted kubelet active "$MARKER"; then
    systemd::restart kubelet
else
    systemd::restart kubelet start
fi
cpr::log 'started the kubelet'
finish_when_started yes "$STACKS"
