# The only code that calls crictl.

# The programs of container::exec, defined below.
declare FRAME_OUTPUT_SH UNFRAME_OUTPUT_AWK

# Runs crictl. Returns 124 on a timeout.
# crictl's default timeout is 2 s. It applies per request, so the whole call needs a timeout too.
# Arguments: SECONDS ARGUMENT...
container::crictl() {
    local code=0
    timeout "$(($1 + 2))" crictl --timeout "$1s" "${@:2}" || code=$?
    if [ "$code" = 124 ]; then
        echo "crictl $2: deadline exceeded after $1 s" >&2
    else
        cpr::show_progress
    fi
    return "$code"
}

# Prints the output of a jq filter that receives the array.
# Fails on an empty or malformed response, which would otherwise read as "nothing is running".
# Arguments: SECONDS containers|pods FILTER [JQ_ARGUMENT...]
container::list() {
    local answer field=items request=(pods)
    if [ "$2" = containers ]; then
        field=containers
        request=(ps -a)
    fi
    answer=$(container::crictl "$1" "${request[@]}" -o json) || return
    if jq -nrc "${@:4}" "[input.${field}[]] | $3" <<<"$answer"; then
        return 0
    fi
    answer=${answer:0:200}
    echo "unexpected response from crictl ${request[0]}: '${answer//$'\n'/ }'" >&2
    return 1
}

# `crictl exec -s` prints both streams on stdout, and discards stdout if the command fails. So this wrapper runs in the
# container, frames the two streams and the exit code, and always succeeds. Its timeout also stops the command if crictl
# is killed.
read -r -d '' FRAME_OUTPUT_SH <<'SH' || :
mark=$1
shift
echo "$mark stdout"
{ errors=$(timeout "$@" 2>&1 >&3 3>&-); code=$?; } 3>&1
printf '\n%s stderr\n%s\n%s exit %s\n' "$mark" "$errors" "$mark" "$code"
SH
read -r -d '' UNFRAME_OUTPUT_AWK <<'AWK' || :
$1 == mark {
    part = $2
    code = $3
    next
}
part == "stdout" {
    output = output separator $0
    separator = "\n"
}
part == "stderr" && NF { errors = errors $0 "\n" }
END {
    if (part != "exit") {
        print "crictl exec returned an empty or truncated response" > "/dev/stderr"
        exit 125
    }
    # BusyBox's timeout exits with 143.
    if (code == 124 || code == 143) {
        errors = errors "timed out after " seconds " s\n"
        code = 124
    }
    printf "%s", output
    printf "%s", errors > "/dev/stderr"
    exit code
}
AWK

# Runs a command in a container.
# Forwards the command's stdout, stderr and exit code. 124: timed out. 125: crictl failed, so the outcome is unknown.
# Arguments: ID SECONDS COMMAND...
container::exec() {
    local marker=@@cpr-exec-$CPR_NONCE framed
    framed=$(container::crictl "$(($2 + 3))" exec -s --timeout "$(($2 + 3))" "$1" sh -c "$FRAME_OUTPUT_SH" sh \
        "$marker" "${@:2}") || return 125
    awk -v mark="$marker" -v seconds="$2" "$UNFRAME_OUTPUT_AWK" <<<"$framed"
}

# The same for an image without a shell. A streamed exec keeps stdout and stderr apart, and crictl's last line has the
# exit code. A command that times out keeps running, so it needs a timeout of its own.
# Arguments: ID SECONDS COMMAND...
container::exec_without_shell() {
    local errors code=0
    { errors=$(container::crictl "$2" exec "$1" "${@:3}" 2>&1 >&5 5>&-) || code=$?; } 5>&1
    if [ "$code" != 0 ] && [ "$code" != 124 ]; then
        # Checked first, because a runtime may also report an exit code for a missing program.
        if [[ $errors == *'executable file'*'not found'* ]]; then
            code=127
        elif [[ ${errors##*$'\n'} =~ "command terminated with exit code "([0-9]+) ]]; then
            code=${BASH_REMATCH[1]}
            errors=${errors%"${errors##*$'\n'}"}
        else
            code=125
        fi
    fi
    if [ -n "$errors" ]; then
        printf '%s\n' "${errors%$'\n'}" >&2
    fi
    return "$code"
}

# Prints the end of a container's log, or crictl's error.
# --tail counts records, and CRI-O can store the stack trace of a single panic in hundreds of them.
# Arguments: ID LINES
container::print_log_end() {
    container::crictl 5 logs --tail 3000 "$1" 2>&1 | tail -n "$2"
}

# Removes exited containers, so that the kubelet replaces them at once.
# The kubelet backs off for up to five minutes while it sees an exited container. Removing the container also removes
# its log, so the last line is printed first. A container with a running instance is left alone.
# PATTERN is a regular expression for "namespace/container".
# Arguments: PATTERN
container::clear_back_off() {
    local ids id
    ids=$(container::list 8 containers \
        'map(.key = "\(.labels["io.kubernetes.pod.namespace"])/\(.metadata.name)" | select(.key | test($pattern)))
        | group_by(.key)[] | select(all(.state == "CONTAINER_EXITED")) | sort_by(.createdAt | tonumber) | .[].id' \
        --arg pattern "^($1)$") || return
    [ -n "$ids" ] || return 0
    { container::print_log_end "${ids##*$'\n'}" 50 || :; } | cpr::last_error -
    for id in $ids; do
        container::crictl 15 rm "$id" >/dev/null || :
    done
}

# Exits with crictl's last error and an unknown outcome.
container::abort_unresponsive() {
    cpr::abort unknown "the container runtime does not respond: $(cpr::last_error)"
}
