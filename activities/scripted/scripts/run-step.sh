# run-step.sh NODE run|rollback STEP SCRIPT_NAME TIMEOUT_SECONDS [ARGUMENT...]: runs one script of a custom runbook,
# unless it has already succeeded in this run. The input is its text, which the worker has compared with the plan.

NODE=$1
MODE=$2
STEP=$3
SCRIPT_NAME=$4
TIMEOUT_SECONDS=$5
shift 5
RUN_DIR=$ROOT/var/lib/cpr-runbooks/$CPR_RUN
RECORD=$RUN_DIR/steps/$STEP.$MODE
SCRIPT=$WORK_DIR/${SCRIPT_NAME##*/}
FINGERPRINT=$(printf '%s\0' "$CPR_INPUT" "$@" | sha256sum)

cpr::expect_node "$NODE"
cpr::lock
if [[ ! -e $RECORD.started ]]; then
    NOTHING_CHANGED=yes
fi
mkdir -p "$RUN_DIR/steps" "$RUN_DIR/files"

if [[ $MODE == rollback ]]; then
    # An attempt that lost its worker may still be waiting for the lock.
    cpr::write_file "$RUN_DIR/aborted" ''
    if [[ ! -e $RUN_DIR/steps/$STEP.run.started ]]; then
        cpr::report output 'the step had not started, so there is nothing to roll back'
        cpr::finish ok
    fi
else
    cpr::refuse_if_aborted
fi

# Returns the script's exit code.
# Arguments: ARGUMENT...
run_script() {
    local status=0
    export CPR_PLATFORM
    # timeout keeps the lock (descriptor 9) even if this shell is killed. A daemon that the script starts must not.
    CPR_NODE=$NODE CPR_RUN_DIR=$RUN_DIR/files \
        timeout --kill-after=10 "$TIMEOUT_SECONDS" \
        bash -c 'exec bash -euo pipefail "$@" 9>&-' bash "$SCRIPT" "$@" \
        >"$RECORD.stdout" 2>"$RECORD.stderr" 3>&- 4>&- &
    wait $! || status=$?
    if [[ $status != 0 ]]; then
        # What is left of its process group must not run beside a retry or a rollback.
        kill -KILL -- "-$!" 2>/dev/null || :
    fi
    return "$status"
}

if [[ ! -e $RECORD.done ]]; then
    base64 -d <<<"$CPR_INPUT" >"$SCRIPT"
    bash -n -O extglob "$SCRIPT"
    cd "$RUN_DIR/files"
    cpr::write_file "$RECORD.started" ''
    NOTHING_CHANGED=''
    cpr::log "started $SCRIPT_NAME"
    EXIT_CODE=0
    run_script "$@" || EXIT_CODE=$?
    ERROR_LOG=${RECORD#"$ROOT"}.stderr
    case $EXIT_CODE in
    0) ;;
    124 | 137) cpr::fail "$SCRIPT_NAME timed out or was killed; its limit is $TIMEOUT_SECONDS s. See $ERROR_LOG" ;;
    *) cpr::fail "$SCRIPT_NAME exited with code $EXIT_CODE: $(cpr::last_error "$RECORD.stderr"). See $ERROR_LOG" ;;
    esac
    # After a power failure, the record must not be there without the changes.
    sync -f "$RUN_DIR" "$ROOT/etc"
    cpr::write_file "$RECORD.done" "$FINGERPRINT"
elif [[ $(<"$RECORD.done") != "$FINGERPRINT" ]]; then
    cpr::refuse 'before this run was reset, it ran this step with another script or other arguments: start a new run'
fi
cpr::report output "$(tail -n 1 "$RECORD.stdout" | cut -c 1-1000)"
cpr::finish ok
