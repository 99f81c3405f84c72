# add-learner.sh NODE CLUSTER add|promote PEER_URL: through the local member, adds a learner at PEER_URL unless a member
# is listed there, or promotes it. A learner does not count toward quorum, so one that never starts does no harm.
# Tries for up to 20 s: etcd refuses while a member has just connected, or the learner has not caught up.
# uses: etcd-gateway
node=$1 cluster=$2 change=$3 peer_url=$4
expect_node "$node"
[[ $peer_url =~ ^https?://[][A-Za-z0-9.:-]+$ ]] || fail "'$peer_url' is not a valid peer URL"
[ "$change" = add ] || [ "$change" = promote ] || fail "'$change' is not a valid membership change"
lock
run_dir=$root/var/lib/etcd-recovery/$CPR_RUN
refuse_late
find_gateway

look() { # sets id, and role (voter, learner or absent)
    local answering
    ask_etcd localhost 8 v3/cluster/member/list '{"linearizable":true}' >"$work/members" ||
        end_with unknown "could not get the member list from the local member: $(last_error)"
    read -r answering id role < <(exec jq -r --arg url "$peer_url" '"\(.header.cluster_id) \(
        first(.members[] | select(.peerURLs | index($url)) | "\(.ID) \(if .isLearner then "learner" else "voter" end)") // "0 absent")"' "$work/members")
    [ "$answering" = "$cluster" ] || precondition "the local member belongs to cluster $answering, not $cluster"
}
# Unlike ask_etcd, keeps etcd's reason for a refusal.
request() { # PATH BODY
    curl -q -gsS --noproxy '*' -m 8 --cacert "$etcd_ca" --cert "$etcd_cert" --key "$etcd_key" -d "$2" "$gateway/v3/cluster/member/$1" \
        >"$work/reply" 2>&1 || :
    changed=yes
}

changed=no until=$((SECONDS + 20))
: >"$work/reply"
look
while [ "$SECONDS" -lt "$until" ]; do
    case $change:$role in
    add:absent) request add "{\"peerURLs\":[\"$peer_url\"],\"isLearner\":true}" ;;
    promote:learner) request promote "{\"ID\":\"$id\"}" ;;
    *) break ;;
    esac
    # The response can be lost, so the member list is authoritative.
    look
    case $change:$role in add:absent | promote:learner) sleep 0.5 ;; *) note "the member at $peer_url is now a $role" ;; esac
done
say changed "$changed"
say role "$role"
say id "$id"
say refusal "$(jq -r '.message // ""' "$work/reply" 2>/dev/null || last_error "$work/reply")"
say others "$(jq -r --arg id "$id" '[.members[] | select(.ID != $id) | "\(.name // .ID)=\(.peerURLs[])"] | join(",")' "$work/members")"
end ok
