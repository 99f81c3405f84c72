# Prepended to every node script. Both are sent to `bash -s` inside one { … }, which bash reads completely before
# running it, so a connection that drops midway runs nothing.
#
# Set beforehand: CPR_RUN, CPR_STEP and CPR_NONCE (for the marker lines), CPR_PLATFORM (from the inventory), CPR_INPUT
# (a base64 secret; never exported, so child processes do not inherit it), CPR_MANIFEST_* (see manifests.sh),
# CPR_TIMEOUT_FACTOR and the arguments. CPR_ROOT and CPR_BIN are for tests; sudo strips both.
set -eEu -o pipefail
umask 077
export LC_ALL=C TZ=UTC PATH="${CPR_BIN:+$CPR_BIN:}/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/opt/bin"

# The prefix of every path on the node. Empty, except in tests.
ROOT=${CPR_ROOT:-}
# The directory of all kubelet recoveries, and that of this run. The etcd and renewal libraries change RUN_DIR.
RECOVERY_DIR=$ROOT/var/lib/kubelet-recovery
RUN_DIR=$RECOVERY_DIR/$CPR_RUN
# Locks, markers and work directories, which a reboot removes.
STATE_DIR=$ROOT/run/control-plane-recovery
# This script's private directory in memory. It is removed on exit.
declare WORK_DIR
# The paths to remove on exit.
declare TEMPORARY_PATHS
# A background job sets this to a file of its own, because concurrent writes would interleave.
RESULTS_FILE=''
# Not empty while no attempt of this action has changed anything, so the run can still be aborted.
NOTHING_CHANGED=''
# Text before the message of cpr::fail, and text after any error message.
FAILURE_PREFIX=''
FAILURE_SUFFIX=''
# When the script last showed progress, in seconds since its start.
PROGRESS_AT=0

# Tells the worker that the script has moved on, so that it keeps waiting for a slow master.
cpr::show_progress() {
    if [ $((SECONDS - PROGRESS_AT)) -ge 2 ]; then
        PROGRESS_AT=$SECONDS
        # If the connection is lost, SIGPIPE must end only this subshell, so that the script still completes its change.
        (echo '@@cpr-alive' >&3) 2>/dev/null || :
    fi
}

# Adds a value to the result.
# Results are collected as NUL-terminated key=value pairs (a value cannot contain NUL) and sent as one base64 word.
# Arguments: KEY VALUE
cpr::report() {
    cpr::show_progress
    printf '%s=%s\0' "$1" "$2" >>"${RESULTS_FILE:-$WORK_DIR/values}"
}

# Sends the result and exits. The verdict for success is `ok`.
# Arguments: VERDICT
cpr::finish() {
    trap - ERR
    printf '@@cpr-result %s %s %s %s %s\n' "$CPR_RUN" "$CPR_STEP" "$CPR_NONCE" "$1" \
        "$(exec base64 -w0 <"$WORK_DIR/values")" >&3
    exit 0
}

# A script that has stopped something redefines this to restore it, and describes the outcome in FAILURE_SUFFIX.
cpr::before_failure() { :; }

# Exits with an error instead of the values reported so far.
# The worker only shows the message. If it must act on the error, give a reason from domain/cluster/failure-reason.ts.
# Arguments: failed|precondition|unknown|busy|platform MESSAGE [REASON [FOUND]]
cpr::abort() {
    cpr::before_failure
    printf 'error=%s\0' "$2$FAILURE_SUFFIX" >"$WORK_DIR/values"
    if [ $# -gt 2 ]; then
        printf '%s=%s\0' reason "$3" found "${4:-}" >>"$WORK_DIR/values"
    fi
    if [ -n "$NOTHING_CHANGED" ]; then
        cpr::report unbegun yes
    fi
    cpr::finish "$1"
}

# Exits because the action failed.
# Arguments: MESSAGE
cpr::fail() {
    cpr::abort failed "$FAILURE_PREFIX$1"
}

# Exits because a precondition does not hold.
# Arguments: MESSAGE
cpr::refuse() {
    cpr::abort precondition "$1"
}

# The ERR trap: reports an unexpected command failure, such as a full disk or a read-only file system.
# Arguments: LINE COMMAND
cpr::on_error() {
    if [ "$BASH_SUBSHELL" != 0 ]; then
        exit 1
    fi
    cpr::abort failed "line $1: '$2' failed: $(cpr::last_error "${WORK_DIR:-}/stderr" 2>/dev/null || :)" CommandFailed
}

# Sends an error and exits.
# Without a work directory, there is no file in which to collect the result.
# Arguments: ERROR
cpr::fail_to_start() {
    printf '@@cpr-result %s %s %s failed %s\n' "$CPR_RUN" "$CPR_STEP" "$CPR_NONCE" \
        "$(printf 'error=%s\0' "$1" | base64 -w0)" >&3
    exit 0
}

# Registers a temporary file or directory.
# Arguments: PATH
cpr::remove_on_exit() {
    TEMPORARY_PATHS+=("$1")
}

# A killed script could not clean up its work directory, which may contain a kubeconfig.
cpr::remove_stale_work_dirs() {
    local old pid
    for old in "$STATE_DIR"/work.*; do
        pid=${old##*/work.}
        if [ -d "$old" ] && [ ! -d "/proc/${pid%%.*}" ]; then
            rm -rf "$old"
        fi
    done
}

# The EXIT trap: forwards the end of the error output, and removes the temporary files.
cpr::on_exit() {
    if [ -s "$WORK_DIR/stderr" ]; then
        tail -c 2000 "$WORK_DIR/stderr" >&4 || :
    fi
    rm -rf "${TEMPORARY_PATHS[@]}"
}

# Takes the node's lock until the script exits.
# One mutating script at a time per node: an attempt whose worker died may still be running when the next one starts.
cpr::lock() {
    exec 9>"$STATE_DIR/lock"
    flock -w 20 9 || cpr::abort busy "another cpr script has held the lock on this node for 20 s"
    manifest::require_unchanged
}

# Refuses if the run was aborted. Call under the lock.
# A script that lost its worker may get the lock only after the run was aborted. It must then change nothing.
cpr::refuse_if_aborted() {
    if [ -e "$RUN_DIR/aborted" ]; then
        cpr::refuse 'this run was aborted on this node: its changes are rolled back, and no further changes are made'
    fi
}

# Refuses unless this run has backed up the kubelet's credentials. Call under the lock.
cpr::require_backup() {
    [ -e "$RUN_DIR/manifest.sha256" ] || cpr::refuse "this run has no backup in ${RUN_DIR#"$ROOT"}"
}

# Prints the file's SHA-256, or `missing`.
# Arguments: FILE
file::sha256() {
    local sum=missing
    if [ -e "$1" ]; then
        read -r sum _ < <(exec sha256sum <"$1")
    fi
    echo "$sum"
}

# Writes a file atomically: either the new content is on disk or the old file is unchanged.
# Arguments: FILE CONTENT
cpr::write_file() {
    local partial="$1.cpr-$CPR_RUN"
    cpr::remove_on_exit "$partial"
    rm -f "$partial"
    printf '%s' "$2" >"$partial"
    sync "$partial"
    file::replace "$partial" "$1"
}

# Renames a file durably, and keeps the SELinux label of the one that it replaces.
# Arguments: FROM TO
file::replace() {
    if command -v restorecon >/dev/null && [ -e "$2" ]; then
        chcon --reference="$2" "$1" 2>/dev/null || :
    fi
    mv -fT "$1" "$2"
    if command -v restorecon >/dev/null; then
        restorecon "$2" || :
    fi
    sync "$(dirname "$2")"
}

# Writes to the node's journal.
# Arguments: MESSAGE
cpr::log() {
    logger -t control-plane-recovery -- "run $CPR_RUN: $1" 2>/dev/null || :
}

# Prints why a tool failed, in one line: a panic if there is one, otherwise the last line that is not a logged warning.
# A Go error has its cause at the end, so long lines are shortened in the middle.
# The default is this script's stderr.
# Arguments: [FILE]
cpr::last_error() {
    awk '!crash && /^panic: |"level":"(panic|fatal)"/ { crash = $0 }
        NF { last = $0 }
        NF && !/^[{]"level":"(info|warn)"/ { error = $0 }
        END {
            line = crash ? crash : error ? error : last ? last : "no error message"
            sub(/,"stacktrace":.*/, "", line)
            sub(/^[{]"level":.*"msg":/, "", line)
            sub(/^time="[^"]*" level=[a-z]* msg=/, "", line)
            print (length(line) > 300 ? substr(line, 1, 80) " ... " substr(line, length(line) - 214) : line)
        }' "${1:-$WORK_DIR/stderr}"
}

# Prints the time in milliseconds since 1970. The `date` of uutils has no working %3N, but bash 4 has no EPOCHREALTIME.
clock::milliseconds() {
    local now=${EPOCHREALTIME:-$(date +%s.%6N)}
    echo "$((${now/./} / 1000))"
}

# Prints the time in ISO 8601, with milliseconds.
clock::iso() {
    local now
    now=$(clock::milliseconds)
    printf '%(%FT%T)T.%sZ\n' "${now%???}" "${now: -3}"
}

# Prints the free space.
# df fails on a file system that is mounted only in a container's namespace.
# Arguments: DIRECTORY
file::free_bytes() {
    stat -fc '%a %S' "$1" | awk '{ printf "%.0f\n", $1 * $2 }'
}

# Prints the paths that exist, newest first.
# Arguments: PATH...
file::newest_first() {
    ls -td -- "$@" 2>/dev/null || :
}

# Prints yes if the command succeeds, and otherwise no.
# Arguments: COMMAND...
cpr::yes_no() {
    if "$@"; then
        echo yes
    else
        echo no
    fi
}

# Only marker lines may reach standard output, and no command may consume the script itself as its input.
exec 3>&1 1>&2 </dev/null
printf '@@cpr-begin %s %s %s\n' "$CPR_RUN" "$CPR_STEP" "$CPR_NONCE" >&3

trap 'cpr::on_error $LINENO "$BASH_COMMAND"' ERR
if [ ! -d "$STATE_DIR" ] && ! WORK_DIR=$(exec mkdir -p "$STATE_DIR" 2>&1); then
    cpr::fail_to_start "$WORK_DIR"
fi
cpr::remove_stale_work_dirs
# With a trap set, bash forks a subshell for each $(…) and another process for its command. exec saves one fork.
WORK_DIR=$(exec mktemp -d "$STATE_DIR/work.$$.XXXXXX" 2>&1) || cpr::fail_to_start "$WORK_DIR"
: >"$WORK_DIR/values"
TEMPORARY_PATHS=("$WORK_DIR")
exec 4>&2 2>"$WORK_DIR/stderr"
trap cpr::on_exit EXIT
