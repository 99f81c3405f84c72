# Finds the unit that keeps another one from starting. Read-only.

# The unit that was found, and why it blocks: waiting, failed, masked or not-found.
BLOCKER=''
BLOCKER_STATE=''
# The state of each queued job, by unit.
declare -A UNIT_JOBS=()

# Sets BLOCKER, or fails if nothing blocks the unit.
# Arguments: UNIT
dependencies::find_blocker() {
    local unit type state
    UNIT_JOBS=()
    while read -r _ unit type state; do
        if [[ $type == *start ]]; then
            UNIT_JOBS[$unit]=$state
        fi
    done < <(exec timeout 3 systemctl list-jobs --no-legend --full 2>/dev/null)
    if [ "${UNIT_JOBS[$1]:-}" = waiting ]; then
        dependencies::_follow_jobs "$1" 8
    else
        dependencies::_follow_requirements "$1" 8
    fi
}

# A job waits for the jobs of the units that are ordered before it.
# Arguments: UNIT DEPTH
dependencies::_follow_jobs() {
    local unit
    [ "$2" != 0 ] || return 1
    for unit in $(dependencies::_list "$1" After); do
        if [ "${UNIT_JOBS[$unit]:-}" = running ]; then
            BLOCKER=$unit
            BLOCKER_STATE=waiting
            return 0
        elif [ -n "${UNIT_JOBS[$unit]:-}" ] && dependencies::_follow_jobs "$unit" $(($2 - 1)); then
            return 0
        fi
    done
    return 1
}

# A unit does not start if one that it requires cannot. The deepest such unit is the cause.
# Arguments: UNIT DEPTH
dependencies::_follow_requirements() {
    local unit state
    [ "$2" != 0 ] || return 1
    for unit in $(dependencies::_list "$1" Requires,Requisite,BindsTo); do
        state=$(dependencies::_list "$unit" LoadState,ActiveState)
        [[ $state != *$'\n'active* ]] || continue
        if dependencies::_follow_requirements "$unit" $(($2 - 1)); then
            return 0
        elif [[ $state =~ masked|not-found|bad-setting|failed ]]; then
            BLOCKER=$unit
            BLOCKER_STATE=${BASH_REMATCH[0]/bad-setting/failed}
            return 0
        fi
    done
    return 1
}

# Prints the values of these properties, one per line.
# Arguments: UNIT PROPERTIES
dependencies::_list() {
    timeout 3 systemctl show -p "$2" --value -- "$1" 2>/dev/null || :
}

# Reports what blocks the unit, with the end of its journal. Fails if nothing does.
# A container runtime that has failed is left out, because the observation covers it anyway.
# Arguments: UNIT
dependencies::report() {
    dependencies::find_blocker "$1" || return 1
    [[ $BLOCKER_STATE == waiting || ! $BLOCKER =~ ^(crio|containerd|cri-docker)\.service$ ]] || return 1
    cpr::report blocker "$1 $BLOCKER $BLOCKER_STATE"
    cpr::report blocker.journal "$({ timeout 3 journalctl -b -u "$BLOCKER" -n 100 -o short-unix -q --no-pager \
        2>/dev/null || :; } | cut -c 1-1500)"
}
