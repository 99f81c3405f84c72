# For the scripts that examine or restart an unresponsive kubelet: checks the kubelet, the container runtime and the
# kubelet's access to the API server.

# Aborting this runbook rolls nothing back. It only records that the run has finished.
refuse_over() { # called under the lock
    refuse_late
    [ "$(cat "$run_dir/concluded" 2>/dev/null || :)" != 'put back' ] || precondition 'this run was aborted on this node, so no further changes are made'
}

# Call immediately before the restart. If this script is killed, the marker identifies the process to the next attempt.
begin() {
    [ ! -e "$mark" ] || return 0
    unbegun=''
    mkdir -p "$recovery" "$run_dir"
    printf '%s\n' "${is[InvocationID]}" >"$mark.new"
    sync "$mark.new"
    mv "$mark.new" "$mark"
    sync "$run_dir"
}

declare -A is=()
look_at_unit() { # UNIT; sets is, by property
    local line
    is=()
    while IFS= read -r line; do is[${line%%=*}]=${line#*=}; done < <(exec systemctl show "$1" \
        -p LoadState,ActiveState,SubState,Result,MainPID,InvocationID,ExecMainStartTimestamp,KillMode,TimeoutStopUSec,ControlGroup 2>/dev/null)
}
is_stopped() { case ${is[ActiveState]:-} in inactive | failed) return 0 ;; *) return 1 ;; esac; }

# Sets runtime_unit to the installed runtime. If both are installed, the kubelet unit's After= decides.
find_runtime() {
    local name after there=()
    runtime_unit=''
    for name in crio containerd; do
        look_at_unit "$name"
        case ${is[LoadState]:-} in loaded | masked) there+=("$name") ;; esac
    done
    if [ ${#there[@]} -le 1 ]; then runtime_unit=${there[0]:-}; return 0; fi
    after=" $(systemctl show kubelet -p After --value) "
    for name in "${there[@]}"; do
        case $after in *" $name.service "*) runtime_unit+=$name ;; esac
    done
    [ "$runtime_unit" != criocontainerd ] || runtime_unit=''
}

# Each prints answers, refused, silent, or an error message. Any response on port 10248 means the kubelet is not hung.
ask_kubelet() {
    local rc=0
    curl -q -s --noproxy '*' -m 3 -o /dev/null http://127.0.0.1:10248/healthz || rc=$?
    case $rc in 0) echo answers ;; 7) echo refused ;; 28) echo silent ;; *) echo "curl exited with code $rc" ;; esac
}
ask_runtime() {
    local rc=0
    cri 5 ps -q >/dev/null 2>"$work/runtime-said" || rc=$?
    case $rc:$(<"$work/runtime-said") in
    0:*) echo answers ;;
    124:* | *DeadlineExceeded* | *'deadline exceeded'*) echo silent ;;
    *'connect: connection refused'* | *'connect: no such file or directory'*) echo refused ;;
    *) echo "crictl exited with code $rc: $(last_error "$work/runtime-said")" ;;
    esac
}

# Prints the threads in uninterruptible sleep, each with its kernel stack.
stuck_threads() { # PID
    local task line state
    for task in "$root/proc/$1/task"/*; do
        state=''
        while IFS= read -r line; do case $line in State:*) state=${line#State:}; break ;; esac; done 2>/dev/null <"$task/status" || :
        case $state in
        *D*'disk sleep'*) printf '%s %s\n' "${task##*/}" "$(awk '{ sub(/\+0x.*/, "", $2); printf "%s%s", (NR > 1 ? " < " : ""), $2 } NR == 3 { exit }' "$task/stack" 2>/dev/null || :)" ;;
        esac
    done
}

# Sets kubelet and runtime to their states, and stuck to the stacks of hung kubelet threads. An unresponsive component
# is rechecked after ten seconds, to rule out high load and brief disk waits. If both probes time out, sets hang to
# TIME:PROCESSES. Given a recent EARLIER hang of the same processes, one more timeout confirms it.
look_twice() { # [EARLIER]
    local earlier=${1:-} pid before first_kubelet first_runtime first_hung hung now
    stuck='' hang=''
    look_at_unit kubelet
    pid=${is[MainPID]:-0}
    ask_both
    if [ "$runtime" = answers ] && { [ "$kubelet" = answers ] || is_stopped; }; then return 0; fi
    first_kubelet=$kubelet first_runtime=$runtime
    before=$(stuck_threads "$pid")
    find_hung
    first_hung=$hung
    # Only a second sample tells a thread that is stuck from one that is waiting briefly.
    if [ -z "$before" ] && [[ $earlier =~ ^([1-9][0-9]{0,11}):(.+)$ ]] && [ "${BASH_REMATCH[2]}" = "$hung" ] &&
        ((now >= BASH_REMATCH[1] && now - BASH_REMATCH[1] <= 180)); then
        hang=$now:$hung
        return 0
    fi
    sleep 10
    look_at_unit kubelet
    ask_both
    find_hung
    if [ -n "$hung" ] && [ "$hung" = "$first_hung" ]; then hang=$now:$hung; fi
    if [ "$first_kubelet" = answers ]; then kubelet=answers; fi
    if [ "$first_runtime" = answers ]; then runtime=answers; fi
    # A different PID or failure mode means that the kubelet is still starting.
    if [ "$kubelet" != answers ] && [ "$first_kubelet ${is[MainPID]:-0}" != "$kubelet $pid" ]; then kubelet='it has only just started'; fi
    stuck=$(comm -12 <(sort <<<"$before") <(stuck_threads "$pid" | sort) | cut -d' ' -f2- | sort -u)
}
# Sets now, and hung to the processes that just timed out. It is empty if a probe failed in any other way.
find_hung() {
    local id
    hung=''
    printf -v now '%(%s)T' -1
    case $kubelet:$runtime in silent:answers | answers:silent | silent:silent) ;; *) return 0 ;; esac
    if [ "$kubelet" = silent ]; then
        id=$(process_of kubelet) || return 0
        hung=$id
    fi
    if [ "$runtime" = silent ]; then
        id=$(find_runtime && process_of "$runtime_unit") || { hung=''; return 0; }
        hung+=${hung:+,}$id
    fi
}
process_of() { # UNIT; call in a subshell, because it overwrites is
    [ -n "$1" ] && look_at_unit "$1" && [ -n "${is[InvocationID]:-}" ] && echo "$1/${is[InvocationID]}/${is[MainPID]:-0}"
}
ask_both() {
    ask_runtime >"$work/runtime" &
    kubelet=$(ask_kubelet)
    wait $!
    runtime=$(<"$work/runtime")
}

# Would the API server accept this kubelet as its node? Uses the kubelet's server and certificate. Sets accepted (yes,
# rejected, unknown), fault (a category from kubelet-log.sh) and detail.
ask_as_kubelet() {
    local status rc
    accepted=unknown fault='' detail=''
    follow_embedded_certificate
    if [ ! -e "$current" ]; then detail='the kubelet has no client certificate'; return 0; fi
    if holds_admin "$current"; then detail="the kubelet's client certificate is $found, which is never used for checks"; return 0; fi
    server_of "$kubeconfig" "$bootstrap"
    if [ -z "$api_url" ]; then detail='no kubeconfig specifies the API server'; return 0; fi
    first_try
    while :; do
        rc=0
        status=$(curl -q -sS --noproxy '*' -m 4 -o "$work/answer" -w '%{http_code}' --cacert "$work/api-ca" --cert "$current" --key "$current" \
            "${api_connect[@]}" "$api_url/api/v1/nodes/$node" 2>"$work/why") || rc=$?
        [ "$rc" != 0 ] && once_more || break
    done
    case $rc:$status in
    0:200)
        if is_own_and_valid "$current"; then accepted=yes; else accepted=rejected; fi
        return 0 ;;
    0:401 | 0:403) accepted=rejected; return 0 ;;
    0:*) detail="the API server returned HTTP $status"; return 0 ;;
    esac
    if is_own_and_valid "$current" && own_server_would_accept "$current"; then
        accepted=yes detail="its own API server is not running, so the certificate was verified with that server's CA"
        return 0
    fi
    detail=$(tail -n1 "$work/why" | cut -c1-200)
    case $rc:$detail in
    6:* | 28:*esolving*) fault=dns ;;
    7:*'No route'* | 7:*nreachable* | 7:*' is down'*) fault=unroutable ;;
    7:*) fault=refused ;;
    28:*) fault=timedOut ;;
    51:* | 60:* | 35:*ertificate*) fault=certificate ;;
    esac
}
