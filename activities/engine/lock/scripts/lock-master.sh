# lock-master.sh NODE check|acquire|take-over|release KIND ID DESCRIPTION STALE_SECONDS: manages this master's part of
# the cluster lock. Acquiring it again renews it. See activities/lock/cluster-lock.ts.

ACTION=$2
KIND=$3
ID=$4
DESCRIPTION=$5
STALE_SECONDS=$6
# The lock is in memory, so that a full or read-only disk does not prevent a repair. If possible, a copy on disk
# preserves it across a reboot.
DISK_DIR=$ROOT/var/lib/control-plane-recovery
LOCK_FILE=$STATE_DIR/cluster-lock
LOCK_COPY=$DISK_DIR/cluster-lock

# A rescue has identified the machine, and must get far enough to report a changed hostname.
if [ "$KIND" = worker ]; then
    cpr::expect_node "$1" or-renamed
fi
# Not cpr::lock, which a step may hold for minutes.
exec 8>"$LOCK_FILE.flock"
flock -w $((5 * TIMEOUT_FACTOR)) 8 || cpr::abort busy 'the cluster lock is being changed'
# The uptime is not affected by a clock that is being corrected.
IFS=. read -r now _ </proc/uptime

holder_kind=''
holder_id=''
holder=''
renewed=$now
for file in "$LOCK_FILE" "$LOCK_COPY"; do
    [ -e "$file" ] || continue
    read -r holder_kind holder_id renewed holder <"$file" || :
    if ! [[ $holder_id =~ ^[a-z0-9-]+$ && $renewed =~ ^[0-9]+$ ]] || [ "$renewed" -gt "$now" ]; then
        holder_kind=rescue
        holder_id=unknown
        holder='an unknown holder'
        renewed=$((now - STALE_SECONDS))
    fi
    break
done
is_stale=$(cpr::yes_no test $((now - renewed)) -ge "$STALE_SECONDS")

if [ -e "$STATE_DIR/revoked-locks/$ID" ] || [ -e "$DISK_DIR/revoked-locks/$ID" ]; then
    state=revoked
elif [ "$holder_id" = "$ID" ]; then
    state=own
elif [ -z "$holder_id" ] || [ "$holder_kind $KIND" = 'worker worker' ]; then
    # Workers exclude each other through Temporal, so a killed one does not block the next run.
    state=free
elif [ "$holder_kind $KIND" = 'planning worker' ] && [[ $is_stale == yes || $ACTION == check ]]; then
    # That rescue has changed nothing. It must not delay fencing, or block a site after it was killed.
    state=free
else
    state=held
fi

if [ "$ACTION $state $is_stale" = 'take-over held yes' ]; then
    install -D -m 600 /dev/null "$STATE_DIR/revoked-locks/$holder_id"
    install -D -m 600 /dev/null "$DISK_DIR/revoked-locks/$holder_id" || :
    cpr::log "$DESCRIPTION took over the cluster lock from $holder"
    state=free
fi

case "$ACTION $state" in
'release own') rm -f "$LOCK_FILE" "$LOCK_COPY" ;;
'acquire free' | 'acquire own' | 'take-over free' | 'take-over own')
    echo "$KIND $ID $now $DESCRIPTION" >"$WORK_DIR/lock"
    mv -fT "$WORK_DIR/lock" "$LOCK_FILE"
    if [ "$KIND" = planning ]; then
        rm -f "$LOCK_COPY" || :
    elif [ "$holder_kind $holder_id" != "$KIND $ID" ]; then
        # After a reboot, the holder has the usual time to renew it.
        { mkdir -p "$DISK_DIR" && echo "$KIND $ID 0 $DESCRIPTION" >"$LOCK_COPY"; } || rm -f "$LOCK_COPY" || :
    fi
    ;;
esac
cpr::report state "$state"
cpr::report holder "$holder"
cpr::report age $((now - renewed))
cpr::finish ok
