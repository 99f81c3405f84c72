# change-member.sh NODE CLUSTER OWN remove|update|restore MEMBER FROM [TO]: changes the membership through the local
# member OWN. `restore` rolls back an update, and blocks further updates by this run on this node.
# MEMBER is changed only if it is listed with exactly the peer URLs FROM immediately beforehand. Members are never
# matched by name, because the healthy replacement has the same name.
# uses: etcd-membership

# Prints a comma-separated list in order.
# Arguments: LIST
sort_list() {
    tr ',' '\n' <<<"$1" | sort | paste -sd, -
}

NODE=$1
CLUSTER=$2
OWN=$3
change=$4
MEMBER=$5
FROM=$(sort_list "$6")
TO=$(sort_list "${7:-}")
# Set by read_member.
declare MEMBER_STATE PEER_URLS
cpr::expect_node "$NODE"
cpr::lock
case $change in
remove | update) cpr::refuse_if_aborted ;;
restore)
    etcd::mark_run_aborted
    change=update
    ;;
*) cpr::fail "'$change' is not a valid membership change" ;;
esac
if [ "$MEMBER" = "$OWN" ]; then
    cpr::refuse "member $MEMBER cannot be changed through itself"
fi
hexadecimal=$(printf '%x' "$MEMBER")
etcd::find_container "$NODE"

# Sets MEMBER_STATE (listed, updated, removed or changed) and PEER_URLS.
read_member() {
    member::expect_identity "$CLUSTER" "$OWN"
    PEER_URLS=$(jq -r --arg id "$MEMBER" \
        '(.members[] | select(.ID == $id) | .peerURLs | sort | join(",")) // "unlisted"' "$WORK_DIR/members")
    case $PEER_URLS in
    unlisted) MEMBER_STATE=removed ;;
    "$FROM") MEMBER_STATE=listed ;;
    "$TO") MEMBER_STATE=updated ;;
    *) MEMBER_STATE=changed ;;
    esac
}

# Reports the result and exits.
# Arguments: CHANGED
finish() {
    cpr::report changed "$1"
    cpr::report state "$MEMBER_STATE"
    cpr::finish ok
}

read_member
case $MEMBER_STATE in
removed)
    [ "$change" = remove ] || cpr::refuse "member $hexadecimal is no longer listed"
    finish no
    ;;
updated)
    [ "$change" = update ] || cpr::refuse "member $hexadecimal has the peer URLs $PEER_URLS, not $FROM"
    finish no
    ;;
changed) cpr::refuse "member $hexadecimal has the peer URLs $PEER_URLS, not $FROM" ;;
esac
cpr::log "$change of member $hexadecimal of cluster $CLUSTER ($PEER_URLS${TO:+ to $TO})"
options=("$change" "$hexadecimal")
if [ "$change" != remove ]; then
    options+=("--peer-urls=$TO")
fi
code=0
platform::exec_in_etcd 15 etcdctl --command-timeout=12s member "${options[@]}" >"$WORK_DIR/reply" 2>&1 || code=$?
# etcdctl's result is ignored because a response can be lost. The member list is authoritative.
read_member
case $change:$MEMBER_STATE in
remove:removed | update:updated) finish yes ;;
*)
    cpr::abort unknown \
        "member $hexadecimal is $MEMBER_STATE after the $change (exit code $code): $(cpr::last_error "$WORK_DIR/reply")"
    ;;
esac
