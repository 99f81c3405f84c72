# restart-runtime.sh NODE ATTEMPT OTHERS [HANG]: restarts a hung container runtime or starts a stopped one, at most once per
# ATTEMPT. OTHERS is `well`, or the reason why this node must not be touched now. Refuses if containers would be killed.
# HANG is from examine-kubelet.sh.
# uses: container credentials ask-api kubelet-stalled
node=$1 attempt=$2 others=$3
expect_node "$node"
lock
refuse_over
[[ $attempt =~ ^[0-9]{1,15}$ ]] || fail "attempt '$attempt' is not a number"
mark=$run_dir/restart-runtime-$attempt
[ -e "$mark" ] || unbegun=yes
find_runtime
[ -n "$runtime_unit" ] || precondition 'could not determine the container runtime unit on this node'
say unit "$runtime_unit"
since() { look_at_unit "$runtime_unit"; [ "${is[ActiveState]}" = "$1" ] && [ "${is[InvocationID]}" != "$(<"$mark")" ]; }
await_start() { # CHANGED
    local tries until=$((SECONDS + 45))
    for ((tries = 0; tries < 90 && SECONDS < until; tries++)); do
        if since active && [ "$(ask_runtime)" = answers ]; then
            say changed "$1"
            end ok
        fi
        sleep 0.5
    done
    [ "${is[ActiveState]}" != deactivating ] ||
        end_with unknown "$runtime_unit is still stopping; systemd kills it after ${is[TimeoutStopUSec]:-its stop timeout}"
    end_with unknown "$runtime_unit was still unresponsive 45 s after its restart: it is ${is[ActiveState]}, ${is[SubState]}"
}
if [ -e "$mark" ]; then
    # CRI-O closes its socket immediately, then waits for open calls until systemd kills it.
    if since active || since activating || [ "${is[ActiveState]}" = deactivating ]; then await_start no; fi
fi
look_at_unit "$runtime_unit"
[ "${is[LoadState]}" != masked ] || precondition "$runtime_unit.service is masked: it was disabled on purpose"
if ! is_stopped; then
    look_twice "${4:-}"
    look_at_unit "$runtime_unit"
    case $runtime in
    answers) say changed no; end ok ;;
    silent) ;;
    *) precondition "$runtime_unit is neither stopped nor hung: $runtime" ;;
    esac
    # With any other KillMode, systemd kills the unit's whole cgroup, which may include the container shims.
    if [ "${is[KillMode]}" != process ]; then
        group=$root/sys/fs/cgroup${is[ControlGroup]}
        [ -d "$group" ] || group=$root/sys/fs/cgroup/systemd${is[ControlGroup]}
        find "$group" -name cgroup.procs -exec cat {} + >"$work/processes"
        [ -s "$work/processes" ] || precondition "could not determine whether restarting $runtime_unit would kill its containers: no process is listed in ${group#"$root"}"
        while read -r pid; do
            read -r name 2>/dev/null <"$root/proc/$pid/comm" || continue
            case $name in containerd-shim* | conmon*) precondition "restarting $runtime_unit would kill its containers: its KillMode is ${is[KillMode]}" ;; esac
        done <"$work/processes"
    fi
fi
[ "$others" = well ] || precondition "$others"
refuse_empty_etcd
begin
systemctl reset-failed "$runtime_unit" || :
systemctl restart --no-block "$runtime_unit"
note "restarted $runtime_unit"
await_start yes
