# The only code that calls crictl.

# crictl's default timeout is 2 s. It applies per request, so the whole call needs a timeout too.
cri() { # SECONDS ARGUMENT...
    local code=0
    timeout "$(($1 + 2))" crictl --timeout "$1s" "${@:2}" || code=$?
    [ "$code" != 124 ] || echo "crictl $2: deadline exceeded after $1 s" >&2
    return "$code"
}
# Fails on an empty or malformed response, which would otherwise read as "nothing is running".
cri_list() { # SECONDS containers|pods FILTER [JQ ARGUMENT...]: FILTER receives the array
    local answer field=items request=(pods)
    if [ "$2" = containers ]; then field=containers request=(ps -a); fi
    answer=$(cri "$1" "${request[@]}" -o json) || return
    jq -nrc "${@:4}" "[input.${field}[]] | $3" <<<"$answer" && return
    answer=${answer:0:200}
    echo "unexpected response from crictl ${request[0]}: '${answer//$'\n'/ }'" >&2
    return 1
}

# `crictl exec -s` prints both streams on stdout, and discards stdout if the command fails. So this wrapper runs in the
# container, frames the two streams and the exit code, and always succeeds. Its timeout also stops the command if crictl
# is killed.
read -r -d '' frame_output <<'SH' || :
mark=$1
shift
echo "$mark stdout"
{ errors=$(timeout "$@" 2>&1 >&3 3>&-); code=$?; } 3>&1
printf '\n%s stderr\n%s\n%s exit %s\n' "$mark" "$errors" "$mark" "$code"
SH
read -r -d '' unframe_output <<'AWK' || :
$1 == mark { part = $2; code = $3; next }
part == "stdout" { output = output separator $0; separator = "\n" }
part == "stderr" && NF { errors = errors $0 "\n" }
END {
    if (part != "exit") { print "crictl exec returned an empty or truncated response" > "/dev/stderr"; exit 125 }
    # BusyBox's timeout exits with 143.
    if (code == 124 || code == 143) { errors = errors "timed out after " seconds " s\n"; code = 124 }
    printf "%s", output
    printf "%s", errors > "/dev/stderr"
    exit code
}
AWK
# Forwards the command's stdout, stderr and exit code. 124: timed out. 125: crictl failed, so the outcome is unknown.
in_container() { # ID SECONDS COMMAND...
    local mark=@@cpr-exec-$CPR_NONCE framed
    framed=$(cri "$(($2 + 3))" exec -s --timeout "$(($2 + 3))" "$1" sh -c "$frame_output" sh "$mark" "${@:2}") || return 125
    awk -v mark="$mark" -v seconds="$2" "$unframe_output" <<<"$framed"
}
# The same for an image without a shell. A streamed exec keeps stdout and stderr apart, and crictl's last line has the exit code.
# A command that times out keeps running, so it needs a timeout of its own.
in_bare_container() { # ID SECONDS COMMAND...
    local errors code=0
    { errors=$(cri "$2" exec "$1" "${@:3}" 2>&1 >&5 5>&-) || code=$?; } 5>&1
    if [ "$code" != 0 ] && [ "$code" != 124 ]; then
        # Checked first, because a runtime may also report an exit code for a missing program.
        if [[ $errors == *'executable file'*'not found'* ]]; then code=127
        elif [[ ${errors##*$'\n'} =~ "command terminated with exit code "([0-9]+) ]]; then code=${BASH_REMATCH[1]} errors=${errors%"${errors##*$'\n'}"}
        else code=125; fi
    fi
    [ -z "$errors" ] || printf '%s\n' "${errors%$'\n'}" >&2
    return "$code"
}

# The kubelet backs off for up to five minutes while it sees an exited container. Removing the container also removes
# its log, so the last line is printed first. A container with a running instance is left alone.
clear_back_off() { # PATTERN: a regular expression for "namespace/container"
    local ids id
    ids=$(cri_list 8 containers 'map(.key = "\(.labels["io.kubernetes.pod.namespace"])/\(.metadata.name)" | select(.key | test($pattern)))
        | group_by(.key)[] | select(all(.state == "CONTAINER_EXITED")) | sort_by(.createdAt | tonumber) | .[].id' --arg pattern "^($1)$") || return
    [ -n "$ids" ] || return 0
    { cri 5 logs --tail 50 "${ids##*$'\n'}" 2>&1 || :; } | last_error -
    for id in $ids; do cri 15 rm "$id" >/dev/null || :; done
}
runtime_failed() { end_with unknown "the container runtime does not respond: $(last_error)"; }
