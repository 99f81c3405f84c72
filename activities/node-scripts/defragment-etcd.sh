# defragment-etcd.sh NODE CLUSTER OWN SMALL ROOM: writes the database of the member OWN on this master anew, if its file has more than SMALL
# bytes, and its disk more than ROOM for the copy. The caller has just seen that the other members answer.
# uses: container etcd-gateway etcd-member etcd-space
node=$1 cluster=$2 own=$3 small=$4 needed=$5
expect_node "$node"
lock
refuse_late
[[ $small$needed =~ ^[0-9]+$ ]] || fail "'$small' and '$needed' are no sizes"
find_member "$node"
# Up to OpenShift 4.19 the liveness probe restarts a member that is silent for 150 s. Another attempt would only be killed again, so
# the step blocks. The mark lets an attempt notice that it happened to an earlier one.
mark=$run_state/defragment-$CPR_RUN
running_etcd() { awk '$1 == "etcd" && $2 == "CONTAINER_RUNNING" { print $3 }' "$work/containers"; }
expect_no_restart() {
    [ -e "$mark" ] || return 0
    etcd_containers "$node" >"$work/containers" || runtime_failed
    [ "$(running_etcd)" != "$(<"$mark")" ] || return 0
    rm "$mark"
    fail 'etcd was restarted during its defragmentation, probably by its liveness probe. A retry is likely to end the same way'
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
    precondition "only $free bytes are free beside the data of etcd; the copy needs $needed, and one that fails for space can end the member. Nothing was changed"
note "defragments the member of etcd on this master, whose file has $file bytes"
running_etcd >"$mark"
code=0
in_member 845 etcdctl --command-timeout=840s defrag >"$work/reply" 2>&1 || code=$?
[ $code = 0 ] || expect_no_restart
# Who has stopped waiting has not stopped etcd: its metrics say when it is over.
until=$((SECONDS + 300))
measure
while [ "$defragmenting" != 0 ]; do
    [ "$SECONDS" -lt "$until" ] || end_with unknown 'its member is still being defragmented'
    sleep 2
    measure
done
[ $failed = no ] || fail "$(restart_first). It said: $(last_error "$work/reply")"
[ $code = 0 ] || [ "$file" -lt "$before" ] || end_with unknown "its member was not defragmented: $(last_error "$work/reply")"
report yes
