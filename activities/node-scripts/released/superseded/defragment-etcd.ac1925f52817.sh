# defragment-etcd.sh NODE CLUSTER OWN SMALL ROOM: writes the database of the member OWN on this master anew, if its file has more than SMALL
# bytes, and its disk more than ROOM for the copy. The caller has just seen that the other members answer.
node=$1 cluster=$2 own=$3 small=$4 needed=$5
expect_node "$node"
lock
refuse_late
[[ $small$needed =~ ^[0-9]+$ ]] || fail "'$small' and '$needed' are no sizes"
find_member "$node"
measure
expect_sound
list_members
expect_member "$cluster" "$own"
report() { # CHANGED
    say changed "$1"
    say before "$before"
    say file "$file"
    end ok
}
before=$file
[ "$file" -gt "$small" ] || report no
free=$(free_beside)
[ "$free" -gt "$needed" ] ||
    precondition "only $free bytes are free beside the data of etcd; the copy needs $needed, and one that fails for space can end the member. Nothing was changed"
note "defragments the member of etcd on this master, whose file has $file bytes"
code=0
in_member 840 etcdctl --command-timeout=840s defrag >"$work/reply" 2>&1 || code=$?
# Who has stopped waiting has not stopped etcd: its metrics say when it is over.
until=$((SECONDS + 300))
measure
while [ "$defragmenting" != 0 ]; do
    [ "$SECONDS" -lt "$until" ] || end_with unknown 'its member is still being defragmented'
    sleep 2
    measure
done
[ $failed = no ] || fail "$(restart_first). It said: $(tail -n1 "$work/reply" | cut -c1-200)"
[ $code = 0 ] || [ "$file" -lt "$before" ] || end_with unknown "its member was not defragmented: $(tail -n1 "$work/reply" | cut -c1-300)"
report yes
