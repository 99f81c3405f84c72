# change-member.sh NODE CLUSTER OWN remove|update|restore MEMBER FROM [TO]: changes the membership through the local
# member OWN. `restore` rolls back an update, and blocks further updates by this run on this node.
# MEMBER is changed only if it is listed with exactly the peer URLs FROM immediately beforehand. Members are never
# matched by name, because the healthy replacement has the same name.
# uses: container etcd-member
node=$1 cluster=$2 own=$3 change=$4 member=$5 from=$(sorted "$6") to=$(sorted "${7:-}")
expect_node "$node"
lock
case $change in
remove | update) refuse_late ;;
restore) mark_aborted; change=update ;;
*) fail "'$change' is not a valid membership change" ;;
esac
[ "$member" != "$own" ] || precondition "member $member cannot be changed through itself"
hexadecimal=$(printf '%x' "$member")
find_member "$node"

look() { # sets state (listed, updated, removed or changed) and now (the peer URLs)
    list_members
    expect_member "$cluster" "$own"
    now=$(peers_of "$member") || { state=removed; return 0; }
    case $now in
    "$from") state=listed ;;
    "$to") state=updated ;;
    *) state=changed ;;
    esac
}
report() { # CHANGED
    say changed "$1"
    say state "$state"
    end ok
}

look
case $state in
removed) [ "$change" = remove ] || precondition "member $hexadecimal is no longer listed"; report no ;;
updated) [ "$change" = update ] || precondition "member $hexadecimal has the peer URLs $now, not $from"; report no ;;
changed) precondition "member $hexadecimal has the peer URLs $now, not $from" ;;
esac
note "$change of member $hexadecimal of cluster $cluster ($now${to:+ to $to})"
options=("$change" "$hexadecimal")
[ "$change" = remove ] || options+=("--peer-urls=$to")
code=0
in_member 15 etcdctl --command-timeout=12s member "${options[@]}" >"$work/reply" 2>&1 || code=$?
# etcdctl's result is ignored because a response can be lost. The member list is authoritative.
look
case $change:$state in
remove:removed | update:updated) report yes ;;
*) end_with unknown "member $hexadecimal is $state after the $change (exit code $code): $(last_error "$work/reply")" ;;
esac
