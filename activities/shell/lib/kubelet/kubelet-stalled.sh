# For the scripts that examine or restart an unresponsive kubelet: checks the kubelet, the container runtime and the
# kubelet's access to the API server.
# uses: container systemd kubelet-api

# The systemd unit of the container runtime.
declare RUNTIME_UNIT
# The result of each probe: answers, refused, silent, or an error message.
declare KUBELET_STATE RUNTIME_STATE
# The output of stalled::probe_twice.
declare STUCK_STACKS CONFIRMED_HANG
# The output of stalled::find_hung.
declare HUNG_PROCESSES PROBED_AT
# Why the kubelet cannot reach the API server: a category from kubelet-log.sh, and a message.
declare API_FAULT API_DETAIL

# Aborting this runbook rolls nothing back. It only records that the run has finished.
# Call under the lock.
stalled::refuse_if_aborted() {
    cpr::refuse_if_aborted
    if [ "$(cat "$RUN_DIR/concluded" 2>/dev/null || :)" = 'put back' ]; then
        cpr::refuse 'this run was aborted on this node, so no further changes are made'
    fi
}

# Call immediately before the restart. If this script is killed, the marker identifies the process to the next attempt.
# Arguments: MARKER
stalled::record_restart() {
    if [ -e "$1" ]; then
        return 0
    fi
    NOTHING_CHANGED=''
    mkdir -p "$RECOVERY_DIR" "$RUN_DIR"
    systemd::record_invocation "$1"
}

# Sets RUNTIME_UNIT to the unit behind the kubelet's endpoint, or to empty if it is unknown or not installed.
stalled::find_runtime() {
    RUNTIME_UNIT=$(node::runtime_unit || stalled::runtime_from_unit_file) || return 0
    systemd::probe "$RUNTIME_UNIT"
    case ${UNIT_STATE[LoadState]:-} in
    loaded | masked) ;;
    *) RUNTIME_UNIT='' ;;
    esac
}

# Like node::runtime_unit, for a stopped kubelet.
# OpenShift has the kubelet's flags in the unit itself.
stalled::runtime_from_unit_file() {
    local words
    read -ra words < <(exec systemctl show kubelet -p ExecStart) || return
    node::parse_kubelet_flags "${words[@]}"
    node::runtime_unit
}

# Prints a value for KUBELET_STATE. Any response on port 10248 means the kubelet is not hung.
# Arguments: SECONDS
stalled::probe_kubelet() {
    local exit_code=0
    curl -q -s --noproxy '*' -m "$1" -o /dev/null http://127.0.0.1:10248/healthz || exit_code=$?
    case $exit_code in
    0) echo answers ;;
    7) echo refused ;;
    28) echo silent ;;
    *) echo "curl exited with code $exit_code" ;;
    esac
}

# Prints a value for RUNTIME_STATE.
stalled::probe_runtime() {
    local exit_code=0
    container::crictl 5 ps -q >/dev/null 2>"$WORK_DIR/runtime-error" || exit_code=$?
    case $exit_code:$(<"$WORK_DIR/runtime-error") in
    0:*) echo answers ;;
    124:* | *DeadlineExceeded* | *'deadline exceeded'*) echo silent ;;
    *'connect: connection refused'* | *'connect: no such file or directory'*) echo refused ;;
    *) echo "crictl exited with code $exit_code: $(cpr::last_error "$WORK_DIR/runtime-error")" ;;
    esac
}

# Prints the threads in uninterruptible sleep, each with its kernel stack.
# Arguments: PID
stalled::stuck_threads() {
    local task line state
    for task in "$ROOT/proc/$1/task"/*; do
        state=''
        while IFS= read -r line; do
            case $line in
            State:*)
                state=${line#State:}
                break
                ;;
            esac
        done 2>/dev/null <"$task/status" || :
        case $state in
        *D*'disk sleep'*)
            printf '%s %s\n' "${task##*/}" "$(awk \
                '{ sub(/\+0x.*/, "", $2); printf "%s%s", (NR > 1 ? " < " : ""), $2 } NR == 3 { exit }' "$task/stack" \
                2>/dev/null || :)"
            ;;
        esac
    done
}

# Sets KUBELET_STATE, RUNTIME_STATE, and STUCK_STACKS to the stacks of hung kubelet threads. An unresponsive component
# is rechecked after ten seconds, to rule out high load and brief disk waits. If both probes time out, sets
# CONFIRMED_HANG to TIME:PROCESSES. Given a recent EARLIER hang of the same processes, one more timeout confirms it.
# Arguments: [EARLIER]
stalled::probe_twice() {
    local earlier=${1:-} pid before first_kubelet first_runtime first_hung HUNG_PROCESSES PROBED_AT
    STUCK_STACKS=''
    CONFIRMED_HANG=''
    systemd::probe kubelet
    pid=${UNIT_STATE[MainPID]:-0}
    stalled::probe_both
    if [ "$RUNTIME_STATE" = answers ] && { [ "$KUBELET_STATE" = answers ] || systemd::is_stopped; }; then
        return 0
    fi
    first_kubelet=$KUBELET_STATE
    first_runtime=$RUNTIME_STATE
    before=$(stalled::stuck_threads "$pid")
    stalled::find_hung
    first_hung=$HUNG_PROCESSES
    # Only a second sample tells a thread that is stuck from one that is waiting briefly.
    if [ -z "$before" ] && stalled::is_same_hang "$earlier" 180; then
        CONFIRMED_HANG=$PROBED_AT:$HUNG_PROCESSES
        return 0
    fi
    sleep 10
    systemd::probe kubelet
    stalled::probe_both
    stalled::find_hung
    if [ -n "$HUNG_PROCESSES" ] && [ "$HUNG_PROCESSES" = "$first_hung" ]; then
        CONFIRMED_HANG=$PROBED_AT:$HUNG_PROCESSES
    fi
    if [ "$first_kubelet" = answers ]; then
        KUBELET_STATE=answers
    fi
    if [ "$first_runtime" = answers ]; then
        RUNTIME_STATE=answers
    fi
    # A different PID or failure mode means that the kubelet is still starting.
    if [ "$KUBELET_STATE" != answers ] && [ "$first_kubelet ${UNIT_STATE[MainPID]:-0}" != "$KUBELET_STATE $pid" ]; then
        KUBELET_STATE='it has only just started'
    fi
    STUCK_STACKS=$(comm -12 <(sort <<<"$before") <(stalled::stuck_threads "$pid" | sort) | cut -d' ' -f2- | sort -u)
}

# Like stalled::probe_twice, for the kubelet alone. If the recheck has just confirmed that this process hangs, a short
# probe is enough to notice that it has recovered since.
# Arguments: EARLIER
stalled::probe_before_restart() {
    local HUNG_PROCESSES PROBED_AT
    printf -v PROBED_AT '%(%s)T' -1
    HUNG_PROCESSES=$(stalled::identify_process kubelet) || HUNG_PROCESSES=''
    if stalled::is_same_hang "$1" 30 && [ "$(stalled::probe_kubelet 1)" = silent ] &&
        [ -z "$(stalled::stuck_threads "${HUNG_PROCESSES##*/}")" ]; then
        KUBELET_STATE=silent
        STUCK_STACKS=''
    else
        stalled::probe_twice "$1"
    fi
}

# Succeeds if HANG names HUNG_PROCESSES, and was confirmed at most SECONDS before PROBED_AT.
# Arguments: HANG SECONDS
stalled::is_same_hang() {
    [[ $1 =~ ^([1-9][0-9]{0,11}):(.+)$ ]] && [ "${BASH_REMATCH[2]}" = "$HUNG_PROCESSES" ] &&
        ((PROBED_AT >= BASH_REMATCH[1] && PROBED_AT - BASH_REMATCH[1] <= $2))
}

# Sets PROBED_AT, and HUNG_PROCESSES to the processes that just timed out. It is empty if a probe failed in any other
# way.
stalled::find_hung() {
    local id
    HUNG_PROCESSES=''
    printf -v PROBED_AT '%(%s)T' -1
    case $KUBELET_STATE:$RUNTIME_STATE in
    silent:answers | answers:silent | silent:silent) ;;
    *) return 0 ;;
    esac
    if [ "$KUBELET_STATE" = silent ]; then
        id=$(stalled::identify_process kubelet) || return 0
        HUNG_PROCESSES=$id
    fi
    if [ "$RUNTIME_STATE" = silent ]; then
        if ! id=$(stalled::find_runtime && stalled::identify_process "$RUNTIME_UNIT"); then
            HUNG_PROCESSES=''
            return 0
        fi
        HUNG_PROCESSES+=${HUNG_PROCESSES:+,}$id
    fi
}

# Prints UNIT/INVOCATION/PID. Call in a subshell, because it overwrites UNIT_STATE.
# Arguments: UNIT
stalled::identify_process() {
    [ -n "$1" ] || return 1
    systemd::probe "$1"
    [ -n "${UNIT_STATE[InvocationID]:-}" ] || return 1
    echo "$1/${UNIT_STATE[InvocationID]}/${UNIT_STATE[MainPID]:-0}"
}

# Sets KUBELET_STATE and RUNTIME_STATE.
stalled::probe_both() {
    stalled::probe_runtime >"$WORK_DIR/runtime" &
    KUBELET_STATE=$(stalled::probe_kubelet 3)
    wait $!
    RUNTIME_STATE=$(<"$WORK_DIR/runtime")
}

# Would the API server accept this kubelet as its node? Uses the kubelet's server and certificate. Sets ACCEPTED (yes,
# rejected, unknown), API_FAULT (a category from kubelet-log.sh) and API_DETAIL.
stalled::test_api_access() {
    local status exit_code
    ACCEPTED=unknown
    API_FAULT=''
    API_DETAIL=''
    platform::follow_embedded_certificate
    if [ ! -e "$KUBELET_CERT" ]; then
        API_DETAIL='the kubelet has no client certificate'
        return 0
    fi
    if x509::contains_admin "$KUBELET_CERT"; then
        API_DETAIL="the kubelet's client certificate is $ADMIN_FINDING, which is never used for checks"
        return 0
    fi
    kubelet_api::find_server "$KUBELET_KUBECONFIG" "$BOOTSTRAP_KUBECONFIG"
    if [ -z "$API_URL" ]; then
        API_DETAIL='no kubeconfig specifies the API server'
        return 0
    fi
    retry::reset
    while :; do
        exit_code=0
        status=$(curl -q -sS --noproxy '*' -m 4 -o "$WORK_DIR/answer" -w '%{http_code}' --cacert "$WORK_DIR/api-ca" \
            --cert "$KUBELET_CERT" --key "$KUBELET_CERT" \
            "${API_CONNECT_FLAGS[@]}" "$API_URL/api/v1/nodes/$NODE" 2>"$WORK_DIR/why") || exit_code=$?
        if [ "$exit_code" = 0 ] || ! retry::is_allowed; then
            break
        fi
    done
    case $exit_code:$status in
    0:200)
        if kubelet_api::is_valid_node_certificate "$KUBELET_CERT"; then
            ACCEPTED=yes
        else
            ACCEPTED=rejected
        fi
        return 0
        ;;
    0:401 | 0:403)
        ACCEPTED=rejected
        return 0
        ;;
    0:*)
        API_DETAIL="the API server returned HTTP $status"
        return 0
        ;;
    esac
    if kubelet_api::is_valid_node_certificate "$KUBELET_CERT" && platform::own_api_would_accept "$KUBELET_CERT"; then
        ACCEPTED=yes
        API_DETAIL="its own API server is not running, so the certificate was verified with that server's CA"
        return 0
    fi
    API_DETAIL=$(tail -n1 "$WORK_DIR/why" | cut -c1-200)
    case $exit_code:$API_DETAIL in
    6:* | 28:*esolving*) API_FAULT=dns ;;
    7:*'No route'* | 7:*nreachable* | 7:*' is down'*) API_FAULT=unroutable ;;
    7:*) API_FAULT=refused ;;
    28:*) API_FAULT=timedOut ;;
    51:* | 60:* | 35:*ertificate*) API_FAULT=certificate ;;
    esac
}
