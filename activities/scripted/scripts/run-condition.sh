# run-condition.sh NODE SCRIPT_NAME TIMEOUT_SECONDS [ARGUMENT...]: runs the script of a custom runbook's condition, and
# returns whether it succeeded. The input is its text. Takes no lock, and keeps nothing on the node.

NODE=$1
SCRIPT_NAME=$2
TIMEOUT_SECONDS=$3
shift 3
SCRIPT=$WORK_DIR/script/${SCRIPT_NAME##*/}
EXIT_CODE=0

cpr::expect_node "$NODE"
mkdir "$WORK_DIR/script"
base64 -d <<<"$CPR_INPUT" >"$SCRIPT"
bash -n -O extglob "$SCRIPT"
cd "$WORK_DIR/script"
export CPR_PLATFORM
CPR_NODE=$NODE CPR_RUN_DIR=$ROOT/var/lib/cpr-runbooks/$CPR_RUN/files \
    timeout --kill-after=5 "$TIMEOUT_SECONDS" bash -euo pipefail "$SCRIPT" "$@" >"$WORK_DIR/output" 2>&1 3>&- 4>&- &
wait $! || EXIT_CODE=$?
# A condition is checked again and again, so the processes that it leaves behind would add up.
kill -KILL -- "-$!" 2>/dev/null || :
cpr::report exitCode "$EXIT_CODE"
if [[ $EXIT_CODE != 0 ]]; then
    cpr::report output "$(awk 'NF { last = $0 } END { print substr(last, 1, 1000) }' "$WORK_DIR/output")"
fi
cpr::finish ok
