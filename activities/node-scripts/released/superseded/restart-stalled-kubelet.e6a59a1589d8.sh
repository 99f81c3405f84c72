# restart-stalled-kubelet.sh NODE ATTEMPT OTHERS: starts a kubelet that is stopped, or restarts one that hangs, once per attempt however often
# this is run. OTHERS is `well`, or why this node must be left alone just now. The InvocationID from before is written down first:
# another one means that it was started since.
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
    # One that does not take the signal to end is killed by systemd after a while.
    [ "${is[ActiveState]}" != deactivating ] || end_with unknown 'systemd still waits for the old kubelet to end'
    fail "the kubelet was not active 40 s after its start: it is ${is[ActiveState]}, ${is[SubState]}, result ${is[Result]}"
}

look_at_unit kubelet
[ "${is[LoadState]:-}" != masked ] || precondition 'kubelet.service is masked: somebody does not want it to run'
[ "${is[LoadState]:-}" = loaded ] || precondition 'there is no unit kubelet.service on this node'
if [ -e "$mark" ]; then
    if since active || since activating; then await_start no unknown; fi
fi
# What an attempt that was killed has already ended is only started, whatever has become of the others since.
ended=no
if [ -e "$mark" ] && [ "${is[ActiveState]}" != active ]; then ended=yes; fi
if [ $ended = no ]; then
    [ "$others" = well ] || precondition "$others"
    ask_as_kubelet
    case $accepted in
    yes) ;;
    rejected) precondition "the API server does not take this kubelet for $node, so a restart would not help" ;;
    *) precondition "a restart would not help: $detail" ;;
    esac
fi

if [ $ended = yes ] || is_stopped; then hangs=no
else
    hangs=yes
    look_twice
    # Somebody has restarted it by hand, or it came back with its runtime.
    if [ "$kubelet" = answers ]; then
        say changed no
        say stacks no
        say started "${is[ExecMainStartTimestamp]}"
        end ok
    fi
    [ "$kubelet" = silent ] || precondition "the kubelet is neither stopped nor does it hang: $kubelet"
    [ -z "$stuck" ] || precondition "threads of the kubelet hang in the kernel, and no signal ends them: ${stuck//$'\n'/; }"
fi
begin

# SIGQUIT makes a Go program write all its stacks to its log, and ends it. It comes first, so that one that was only stopped by a signal does
# not work on for a moment. One that does not even answer to that is ended by systemd.
write_stacks() { # sets stacks
    local pid=${is[MainPID]} pause
    stacks=no
    # Somebody was faster.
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
# systemd refuses the sixth start within ten seconds.
systemctl reset-failed kubelet || :
# Whoever has started it meanwhile is not disturbed: only one that still hangs is ended.
if [ "$hangs" = yes ] && ! since active; then systemctl restart --no-block kubelet; else systemctl start --no-block kubelet; fi
note 'started the kubelet'
await_start yes "$stacks"
