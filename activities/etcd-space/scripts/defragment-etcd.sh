# defragment-etcd.sh NODE CLUSTER OWN SMALL ROOM: defragments the local member OWN if its database is larger than SMALL
# bytes and more than ROOM bytes are free for the copy. The caller has just checked that the other members respond.
# uses: etcd-membership etcd-space

NODE=$1
cluster=$2
own=$3
small=$4
needed=$5
cpr::expect_node "$NODE"
cpr::lock
cpr::refuse_if_aborted
[[ $small$needed =~ ^[0-9]+$ ]] || cpr::fail "'$small' and '$needed' are not valid sizes"
etcd::find_container "$NODE"
# The liveness probe may restart a member that is unresponsive for about two minutes. A retry would be killed
# too, so the step blocks. The marker file lets an attempt detect that this happened to an earlier attempt.
MARKER=$STATE_DIR/defragment-$CPR_RUN

# Prints the ID of the running etcd container.
running_etcd_id() {
    awk '$1 == "etcd" && $2 == "CONTAINER_RUNNING" { print $3 }' "$WORK_DIR/containers"
}

# Exits if the container is not the one that an attempt began to defragment.
fail_if_restarted() {
    [ -e "$MARKER" ] || return 0
    etcd::list_containers "$NODE" >"$WORK_DIR/containers" || container::abort_unresponsive
    if [ "$(running_etcd_id)" = "$(<"$MARKER")" ]; then
        return 0
    fi
    rm "$MARKER"
    cpr::fail 'etcd was restarted during defragmentation, probably by its liveness probe. A retry is likely to fail the same way'
}

fail_if_restarted
space::measure
space::require_no_defrag
member::expect_identity "$cluster" "$own"

# Reports the result and exits.
# Arguments: CHANGED
finish() {
    rm -f "$MARKER"
    cpr::report changed "$1"
    cpr::report before "$BYTES_BEFORE"
    cpr::report file "$DB_BYTES"
    cpr::finish ok
}

BYTES_BEFORE=$DB_BYTES
if ! [ "$DB_BYTES" -gt "$small" ]; then
    finish no
fi
free=$(file::free_bytes "$ETCD_DATA_DIR")
if ! [ "$free" -gt "$needed" ]; then
    cpr::refuse "only $free bytes are free on the etcd data disk; defragmentation needs $needed, and running out of space can crash the member. Nothing was changed"
fi
cpr::log "defragmenting the local etcd member (database size: $DB_BYTES bytes)"
running_etcd_id >"$MARKER"
code=0
platform::exec_in_etcd 845 etcdctl --command-timeout=840s defrag >"$WORK_DIR/reply" 2>&1 || code=$?
if [ $code != 0 ]; then
    fail_if_restarted
fi
# A client timeout does not stop the defragmentation. The metrics show when it has finished.
deadline=$((SECONDS + 300 * TIMEOUT_FACTOR))
space::measure
while [ "$DEFRAG_RUNNING" != 0 ]; do
    [ "$SECONDS" -lt "$deadline" ] || cpr::abort unknown 'the local member is still being defragmented'
    sleep 2
    space::measure
done
if [ $DEFRAG_FAILED != no ]; then
    # The next attempt must not mistake the restart that is advised here for an interruption.
    rm "$MARKER"
    cpr::fail "$(space::restart_advice). etcdctl reported: $(cpr::last_error "$WORK_DIR/reply")"
fi
if [ $code != 0 ] && ! [ "$DB_BYTES" -lt "$BYTES_BEFORE" ]; then
    cpr::abort unknown "the local member was not defragmented: $(cpr::last_error "$WORK_DIR/reply")"
fi
finish yes
