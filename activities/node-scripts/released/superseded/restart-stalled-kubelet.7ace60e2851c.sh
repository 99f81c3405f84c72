# restart-stalled-kubelet.sh NODE ATTEMPT OTHERS [HANG]: starts a stopped kubelet or restarts a hung one, at most once per
# ATTEMPT. OTHERS is `well`, or the reason why this node must not be touched now. HANG is from examine-kubelet.sh.
# The InvocationID is recorded first. A different one means that the kubelet has been started since.
# uses: container credentials ask-api kubelet-stalled
node=$1 attempt=$2 others=$3
expect_node "$node"
lock
refuse_over
[[ $attempt =~ ^[0-9]{1,15}$ ]] || fail "attempt '$attempt' is not a number"
mark=$run_dir/restart-$attempt
[ -e "$mark" ] || unbegun=yes
since() { look_at_unit kubelet; [ "${is[ActiveState]}" = "$1" ] && [ "${is[InvocationID]}" != "$(<"$mark")" ]; }
await_start() { # CHANGED STACKS
    local pause
    for pause in $(printf '0.05 %.0s' {1..40}) $(printf '0.5 %.0s' {1..76}); do
        if since active; then
            say changed "$1"
            say stacks "$2"
            say started "${is[ExecMainStartTimestamp]}"
            end ok
        fi
        sleep "$pause"
    done
    # systemd eventually kills a kubelet that ignores the stop signal.
    [ "${is[ActiveState]}" != deactivating ] || end_with unknown 'systemd is still waiting for the old kubelet to exit'
    fail "the kubelet was not active 40 s after its start: it is ${is[ActiveState]}, ${is[SubState]}, result ${is[Result]}"
}

look_at_unit kubelet
[ "${is[LoadState]:-}" != masked ] || precondition 'kubelet.service is masked: it was disabled on purpose'
[ "${is[LoadState]:-}" = loaded ] || precondition 'kubelet.service does not exist on this node'
if [ -e "$mark" ]; then
    if since active || since activating; then await_start no unknown; fi
fi
# If a killed attempt has already stopped the kubelet, start it regardless of the state of the other nodes.
ended=no
if [ -e "$mark" ] && [ "${is[ActiveState]}" != active ]; then ended=yes; fi
if [ $ended = no ]; then
    [ "$others" = well ] || precondition "$others"
    refuse_empty_etcd
    ask_as_kubelet
    case $accepted in
    yes) ;;
    rejected) precondition "the API server does not accept this kubelet as $node, so a restart would not help" ;;
    *) precondition "a restart would not help: $detail" ;;
    esac
fi

if [ $ended = yes ] || is_stopped; then hangs=no
else
    hangs=yes
    look_twice "${4:-}"
    # The kubelet was restarted manually, or recovered with its runtime.
    if [ "$kubelet" = answers ]; then
        say changed no
        say stacks no
        say started "${is[ExecMainStartTimestamp]}"
        end ok
    fi
    [ "$kubelet" = silent ] || precondition "the kubelet is neither stopped nor hung: $kubelet"
    [ -z "$stuck" ] || precondition "kubelet threads are blocked in the kernel and cannot be killed: ${stuck//$'\n'/; }"
fi
begin

# SIGQUIT makes a Go program log all its stacks and exit. It precedes SIGCONT, so that a suspended kubelet does not
# briefly resume work. If the kubelet does not react, systemd kills it.
write_stacks() { # sets stacks
    local pid=${is[MainPID]} pause
    stacks=no
    # The kubelet has already been restarted.
    ! since active || return 0
    systemctl kill --kill-who=main --signal=SIGQUIT kubelet || return 0
    systemctl kill --kill-who=main --signal=SIGCONT kubelet || :
    for pause in {1..40}; do
        look_at_unit kubelet
        [ "${is[MainPID]} ${is[ActiveState]}" = "$pid active" ] || break
        sleep 0.25
    done
    for pause in {1..12}; do
        if has_stacks "$pid"; then stacks=yes; return 0; fi
        sleep 0.25
    done
}
has_stacks() { # PID
    timeout 5 journalctl -u kubelet _PID="$1" --since '2 minutes ago' -o cat -q --no-pager 2>/dev/null | grep -c '^goroutine ' >"$work/stacks" || :
    [ "$(<"$work/stacks")" != 0 ]
}
stacks=no
if [ "$hangs" = yes ]; then write_stacks; fi
# systemd refuses a sixth start within ten seconds.
systemctl reset-failed kubelet || :
# Restart only a kubelet that is still hung, not one that was started in the meantime.
if [ "$hangs" = yes ] && ! since active; then systemctl restart --no-block kubelet; else systemctl start --no-block kubelet; fi
note 'started the kubelet'
await_start yes "$stacks"
