# restart-runtime.sh NODE ATTEMPT OTHERS: restarts the container runtime if it hangs, or starts it, once per attempt however often this is run.
# OTHERS is `well`, or why this node must be left alone just now. Its containers go on, or nothing is done.
node=$1 attempt=$2 others=$3
expect_node "$node"
lock
refuse_over
[[ $attempt =~ ^[0-9]{1,15}$ ]] || fail "attempt '$attempt' is not a number"
mark=$run_dir/restart-runtime-$attempt
[ -e "$mark" ] || unbegun=yes
find_runtime
[ -n "$runtime_unit" ] || precondition 'it is not certain which unit is the container runtime of this node'
say unit "$runtime_unit"
since() { look_at_unit "$runtime_unit"; [ "${is[ActiveState]}" = "$1" ] && [ "${is[InvocationID]}" != "$(<"$mark")" ]; }
await_start() { # CHANGED
    local pause
    for pause in $(printf '0.5 %.0s' {1..100}); do
        if since active && [ "$(ask_runtime)" = answers ]; then
            say changed "$1"
            end ok
        fi
        sleep "$pause"
    done
    end_with unknown "$runtime_unit did not answer 50 s after its restart: it is ${is[ActiveState]}, ${is[SubState]}"
}
if [ -e "$mark" ]; then
    if since active || since activating; then await_start no; fi
fi
look_at_unit "$runtime_unit"
[ "${is[LoadState]}" != masked ] || precondition "$runtime_unit.service is masked: somebody does not want it to run"
if ! is_stopped; then
    look_twice
    look_at_unit "$runtime_unit"
    case $runtime in
    answers) say changed no; end ok ;;
    silent) ;;
    *) precondition "$runtime_unit is neither stopped nor does it hang: $runtime" ;;
    esac
    # With another KillMode systemd ends all that is in the unit's group, and the processes that hold containers may be there.
    if [ "${is[KillMode]}" != process ]; then
        group=$root/sys/fs/cgroup${is[ControlGroup]}
        [ -d "$group" ] || group=$root/sys/fs/cgroup/systemd${is[ControlGroup]}
        find "$group" -name cgroup.procs -exec cat {} + >"$work/processes"
        [ -s "$work/processes" ] || precondition "whether a restart of $runtime_unit would end its containers is not certain: no process is listed in ${group#"$root"}"
        while read -r pid; do
            read -r name 2>/dev/null <"$root/proc/$pid/comm" || continue
            case $name in containerd-shim* | conmon*) precondition "a restart of $runtime_unit would end its containers: its KillMode is ${is[KillMode]}" ;; esac
        done <"$work/processes"
    fi
fi
[ "$others" = well ] || precondition "$others"
begin
systemctl reset-failed "$runtime_unit" || :
systemctl restart --no-block "$runtime_unit"
note "restarted $runtime_unit"
await_start yes
