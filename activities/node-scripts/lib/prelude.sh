# Prepended to every node script. Both are sent to `bash -s` inside one { … }, which bash reads completely before
# running it, so a connection that drops midway runs nothing.
#
# Set beforehand: CPR_RUN, CPR_STEP and CPR_NONCE (for the marker lines), CPR_PLATFORM (from the inventory), CPR_INPUT
# (a base64 secret; never exported, so child processes do not inherit it), CPR_MANIFEST_* (see platform.sh) and the
# arguments. CPR_ROOT and CPR_BIN are for tests; sudo strips both.
set -eEu -o pipefail
umask 077
export LC_ALL=C TZ=UTC PATH="${CPR_BIN:+$CPR_BIN:}/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/opt/bin"
root=${CPR_ROOT:-}
recovery=$root/var/lib/kubelet-recovery
run_dir=$recovery/$CPR_RUN
run_state=$root/run/control-plane-recovery

# Only marker lines may reach standard output, and no command may consume the script itself as its input.
exec 3>&1 1>&2 </dev/null
printf '@@cpr-begin %s %s %s\n' "$CPR_RUN" "$CPR_STEP" "$CPR_NONCE" >&3

# Results are collected as NUL-terminated key=value pairs (a value cannot contain NUL) and sent as one base64 word.
# A background job sets results to a file of its own, because concurrent writes would interleave.
results=''
say() { printf '%s=%s\0' "$1" "$2" >>"${results:-$work/values}"; }
end() { # VERDICT
    trap - ERR
    printf '@@cpr-result %s %s %s %s %s\n' "$CPR_RUN" "$CPR_STEP" "$CPR_NONCE" "$1" "$(exec base64 -w0 <"$work/values")" >&3
    exit 0
}
# unbegun reports that no attempt of this action has changed anything, so the run can still be aborted.
unbegun=''
# A script that has stopped something restores it in before_failing, and describes the result in afterword.
afterword=''
before_failing() { :; }
end_with() { before_failing; printf 'error=%s\0' "$2$afterword" >"$work/values"; [ -z "$unbegun" ] || say unbegun yes; end "$1"; }
fail() { end_with failed "$1"; }
precondition() { end_with precondition "$1"; }
died() { # an unexpected command failure, such as a full disk or a read-only file system
    [ "$BASH_SUBSHELL" = 0 ] || exit 1
    end_with failed "line $1: '$2' failed: $(last_error "${work:-}/stderr" 2>/dev/null || :)"
}
trap 'died $LINENO "$BASH_COMMAND"' ERR

# Without a work directory, there is no file in which to collect the result.
cannot_start() { # ERROR
    printf '@@cpr-result %s %s %s failed %s\n' "$CPR_RUN" "$CPR_STEP" "$CPR_NONCE" "$(printf 'error=%s\0' "$1" | base64 -w0)" >&3
    exit 0
}
[ -d "$run_state" ] || work=$(exec mkdir -p "$run_state" 2>&1) || cannot_start "$work"
# A killed script could not clean up its work directory, which may contain a kubeconfig.
for old in "$run_state"/work.*; do
    pid=${old##*/work.}
    [ ! -d "$old" ] || [ -d "/proc/${pid%%.*}" ] || rm -rf "$old"
done
# With a trap set, bash forks a subshell for each $(…) and another process for its command. exec saves one fork.
work=$(exec mktemp -d "$run_state/work.$$.XXXXXX" 2>&1) || cannot_start "$work"
: >"$work/values"
temporary_paths=("$work")
remove_on_exit() { temporary_paths+=("$1"); } # PATH
exec 4>&2 2>"$work/stderr"
trap '[ ! -s "$work/stderr" ] || tail -c 2000 "$work/stderr" >&4 || :; rm -rf "${temporary_paths[@]}"' EXIT

# One mutating script at a time per node: an attempt whose worker died may still be running when the next one starts.
lock() {
    exec 9>"$run_state/lock"
    flock -w 20 9 || end_with busy "another cpr script has held the lock on this node for 20 s"
    require_unchanged_manifests
}

# A script that lost its worker may get the lock only after the run was aborted. It must then change nothing.
refuse_late() { # called under the lock
    [ ! -e "$run_dir/aborted" ] || precondition 'this run was aborted on this node: its changes are rolled back, and no further changes are made'
}

require_backup() { # called under the lock
    [ -e "$run_dir/manifest.sha256" ] || precondition "this run has no backup in ${run_dir#"$root"}"
}

hash_of() { # FILE
    local sum=missing
    if [ -e "$1" ]; then read -r sum _ < <(exec sha256sum <"$1"); fi
    echo "$sum"
}
# Atomic: either the new content is on disk or the old file is unchanged.
write_file() { # FILE CONTENT
    local partial="$1.cpr-$CPR_RUN"
    remove_on_exit "$partial"
    rm -f "$partial"
    printf '%s' "$2" >"$partial"
    sync "$partial"
    put_in_place "$partial" "$1"
}
put_in_place() { # FROM TO
    if command -v restorecon >/dev/null && [ -e "$2" ]; then chcon --reference="$2" "$1" 2>/dev/null || :; fi
    mv -fT "$1" "$2"
    if command -v restorecon >/dev/null; then restorecon "$2" || :; fi
    sync "$(dirname "$2")"
}
note() { logger -t control-plane-recovery -- "run $CPR_RUN: $1" 2>/dev/null || :; }

# Why a tool failed, in one line: a panic if there is one, otherwise the last line that is not a logged warning. A Go
# error has its cause at the end, so long lines are shortened in the middle.
last_error() { # [FILE]: by default, this script's stderr
    awk '!crash && /^panic: |"level":"(panic|fatal)"/ { crash = $0 } NF { last = $0 } NF && !/^[{]"level":"(info|warn)"/ { error = $0 }
        END {
            line = crash ? crash : error ? error : last ? last : "no error message"
            sub(/,"stacktrace":.*/, "", line); sub(/^[{]"level":.*"msg":/, "", line); sub(/^time="[^"]*" level=[a-z]* msg=/, "", line)
            print (length(line) > 300 ? substr(line, 1, 80) " ... " substr(line, length(line) - 214) : line)
        }' "${1:-$work/stderr}"
}
# df fails on a file system that is mounted only in a container's namespace.
free_bytes() { stat -fc '%a %S' "$1" | awk '{ printf "%.0f\n", $1 * $2 }'; } # DIRECTORY
newest_first() { ls -td -- "$@" 2>/dev/null || :; } # PATH...: those that exist
