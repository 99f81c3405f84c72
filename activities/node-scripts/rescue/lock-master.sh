# lock-master.sh NODE check|acquire|take-over|release worker|rescue ID DESCRIPTION STALE_SECONDS: manages this master's
# part of the cluster lock. Acquiring it again renews it. See activities/lock/cluster-lock.ts.

cpr::expect_node "$1"
ACTION=$2
KIND=$3
ID=$4
DESCRIPTION=$5
STALE_SECONDS=$6
# In memory, so that a full or read-only disk does not prevent a repair.
LOCK_FILE=$STATE_DIR/cluster-lock
# Also on disk, because a run that lost its lock must not continue after a reboot either.
REVOKED_DIRS=("$STATE_DIR/revoked-locks" "$ROOT/var/lib/control-plane-recovery/revoked-locks")

# Not cpr::lock, which a step may hold for minutes.
exec 8>"$LOCK_FILE.flock"
flock -w 5 8 || cpr::abort busy 'the cluster lock is being changed'
# The uptime is not affected by a clock that is being corrected.
IFS=. read -r now _ </proc/uptime

holder_kind=''
holder_id=''
holder=''
renewed=$now
if [ -e "$LOCK_FILE" ]; then
    read -r holder_kind holder_id renewed holder <"$LOCK_FILE" || :
    if ! [[ $holder_id =~ ^[a-z0-9-]+$ && $renewed =~ ^[0-9]+$ ]] || [ "$renewed" -gt "$now" ]; then
        holder_kind=rescue
        holder_id=unknown
        holder='an unknown holder'
        renewed=$((now - STALE_SECONDS))
    fi
fi

if [ -e "${REVOKED_DIRS[0]}/$ID" ] || [ -e "${REVOKED_DIRS[1]}/$ID" ]; then
    state=revoked
elif [ "$holder_id" = "$ID" ]; then
    state=own
elif [ -z "$holder_id" ] || [ "$holder_kind $KIND" = 'worker worker' ]; then
    # Workers exclude each other through Temporal, so a killed one does not block the next run.
    state=free
else
    state=held
fi

if [ "$ACTION $state" = 'take-over held' ] && ((now - renewed >= STALE_SECONDS)); then
    install -D -m 600 /dev/null "${REVOKED_DIRS[0]}/$holder_id"
    install -D -m 600 /dev/null "${REVOKED_DIRS[1]}/$holder_id" || :
    cpr::log "$DESCRIPTION took over the cluster lock from $holder"
    state=free
fi

case "$ACTION $state" in
'release own') rm -f "$LOCK_FILE" ;;
'acquire free' | 'acquire own' | 'take-over free' | 'take-over own')
    echo "$KIND $ID $now $DESCRIPTION" >"$WORK_DIR/lock"
    mv -fT "$WORK_DIR/lock" "$LOCK_FILE"
    ;;
esac
cpr::report state "$state"
cpr::report holder "$holder"
cpr::report age $((now - renewed))
cpr::finish ok
