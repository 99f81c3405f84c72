# defragment-etcd.sh NODE CLUSTER OWN SMALL ROOM: defragments the local member OWN if its database is larger than SMALL
# bytes and more than ROOM bytes are free for the copy. The caller has just checked that the other members respond.
# uses: container etcd-gateway etcd-member etcd-space
node=$1 cluster=$2 own=$3 small=$4 needed=$5
expect_node "$node"
lock
refuse_late
[[ $small$needed =~ ^[0-9]+$ ]] || fail "'$small' and '$needed' are not valid sizes"
find_member "$node"
# The liveness probe may restart a member that is unresponsive for about two minutes. A retry would be killed
# too, so the step blocks. The marker file lets an attempt detect that this happened to an earlier attempt.
mark=$run_state/defragment-$CPR_RUN
running_etcd() { awk '$1 == "etcd" && $2 == "CONTAINER_RUNNING" { print $3 }' "$work/containers"; }
expect_no_restart() {
    [ -e "$mark" ] || return 0
    etcd_containers "$node" >"$work/containers" || runtime_failed
    [ "$(running_etcd)" != "$(<"$mark")" ] || return 0
    rm "$mark"
    fail 'etcd was restarted during defragmentation, probably by its liveness probe. A retry is likely to fail the same way'
}
expect_no_restart
measure
expect_sound
list_members
expect_member "$cluster" "$own"
report() { # CHANGED
    rm -f "$mark"
    say changed "$1"
    say before "$before"
    say file "$file"
    end ok
}
before=$file
[ "$file" -gt "$small" ] || report no
free=$(free_bytes "$data")
[ "$free" -gt "$needed" ] ||
    precondition "only $free bytes are free on the etcd data disk; defragmentation needs $needed, and running out of space can crash the member. Nothing was changed"
note "defragmenting the local etcd member (database size: $file bytes)"
running_etcd >"$mark"
code=0
in_member 845 etcdctl --command-timeout=840s defrag >"$work/reply" 2>&1 || code=$?
[ $code = 0 ] || expect_no_restart
# A client timeout does not stop the defragmentation. The metrics show when it has finished.
until=$((SECONDS + 300))
measure
while [ "$defragmenting" != 0 ]; do
    [ "$SECONDS" -lt "$until" ] || end_with unknown 'the local member is still being defragmented'
    sleep 2
    measure
done
[ $failed = no ] || fail "$(restart_first). etcdctl reported: $(last_error "$work/reply")"
[ $code = 0 ] || [ "$file" -lt "$before" ] || end_with unknown "the local member was not defragmented: $(last_error "$work/reply")"
report yes
