# read-members.sh NODE [revision]: returns the member list from the local member and, with `revision`, that member's
# revision. Read-only, takes no lock.
# uses: container etcd-member
node=$1 also=${2:-}
expect_node "$node"
find_member "$node"
# Not linearizable: the member's local state. Runs in parallel, and is not awaited if the member list fails.
tell_status() { in_member 10 etcdctl --command-timeout=8s -w fields endpoint status >"$work/status" 2>"$work/status-error"; }
if [ "$also" = revision ]; then
    tell_status 3>&- 4>&- &
    telling=$!
fi
list_members
say members "$(cat "$work/members")"
[ "$also" = revision ] || end ok
wait "$telling" || end_with unknown "the local member did not report its status: $(last_error "$work/status-error")"
say revision "$(sed -n 's/^"Revision" : \([0-9]*\)$/\1/p' "$work/status" | head -n1)"
end ok
