# Probes and restarts systemd units. Each start of a unit has a new InvocationID, which makes a restart idempotent.

# The properties of the last unit probed, by name.
declare -A UNIT_STATE=()

# Sets UNIT_STATE, which is empty if systemd does not respond.
# Arguments: UNIT
systemd::probe() {
    local line properties=LoadState,ActiveState,SubState,Result,MainPID,InvocationID,ExecMainStartTimestamp
    properties+=,KillMode,TimeoutStopUSec,ControlGroup
    UNIT_STATE=()
    while IFS= read -r line; do
        UNIT_STATE[${line%%=*}]=${line#*=}
    done < <(exec systemctl show "$1" -p "$properties" 2>/dev/null)
}

# Succeeds if the last unit probed is inactive or has failed.
systemd::is_stopped() {
    case ${UNIT_STATE[ActiveState]:-} in
    inactive | failed) return 0 ;;
    *) return 1 ;;
    esac
}

# Ends the script if the last probe got no response. The activity is then retried.
systemd::require_state() {
    [ -n "${UNIT_STATE[ActiveState]:-}" ] || cpr::abort unknown 'systemd does not respond'
}

# Writes the InvocationID from the last probe to a file. If this script is killed, the file identifies the old process
# to the next attempt.
# Arguments: FILE
systemd::record_invocation() {
    systemd::require_state
    printf '%s\n' "${UNIT_STATE[InvocationID]}" >"$1.new"
    sync "$1.new"
    mv "$1.new" "$1"
    sync "${1%/*}"
}

# Probes the unit. Succeeds if it is in this ActiveState, and was started since FILE was recorded.
# Arguments: UNIT STATE FILE
systemd::has_restarted() {
    systemd::probe "$1"
    systemd::require_state
    [ "${UNIT_STATE[ActiveState]}" = "$2" ] && [ "${UNIT_STATE[InvocationID]}" != "$(<"$3")" ]
}

# Restarts the unit without waiting. With `start`, leaves a running unit alone.
# Arguments: UNIT [start]
systemd::restart() {
    # systemd refuses a sixth start within ten seconds, and earlier restarts may have used up the other five.
    systemctl reset-failed "$1" || :
    systemctl "${2:-restart}" --no-block "$1"
}

# Waits until the unit is active with a new InvocationID, and the function CHECK succeeds. Returns 1 on a timeout.
# Arguments: UNIT OLD_INVOCATION SECONDS [CHECK]
systemd::await_start() {
    local tries deadline=$((SECONDS + $3))
    # Most starts are quick, so the first two seconds have 40 probes.
    for ((tries = 0; tries < 40 + ($3 - 2) * 4 && SECONDS < deadline; tries++)); do
        systemd::probe "$1"
        if [ "${UNIT_STATE[ActiveState]:-}" = active ] && [ "${UNIT_STATE[InvocationID]}" != "$2" ] && "${4:-:}"; then
            return 0
        fi
        if ((tries < 40)); then
            sleep 0.05
        else
            sleep 0.25
        fi
    done
    return 1
}

# Fails the script with the state from the last probe.
# Arguments: MESSAGE
systemd::fail_with_state() {
    cpr::fail "$1: it is ${UNIT_STATE[ActiveState]:-unknown}, ${UNIT_STATE[SubState]:-}, result ${UNIT_STATE[Result]:-}"
}
