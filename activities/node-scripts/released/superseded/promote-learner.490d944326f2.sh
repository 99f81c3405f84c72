# promote-learner.sh NODE SECONDS AWAITED PEER_URL...: lists the members until there is a voter at the peer URL AWAITED, for SECONDS at
# most. A learner at a PEER_URL is promoted as soon as etcd agrees: API servers that ask a learner fail, and the operator needs them.
node=$1 until=$((SECONDS + $2)) awaited=$3
shift 3
expect_node "$node"
has_started || precondition 'this run has restored nothing here'
members=''
while :; do
    if listed=$(ask_etcd localhost cluster/member/list '{}'); then
        members=$listed
        while read -r id role url; do
            [ "$role $url" != "voter $awaited" ] || break 2
            [[ $role = learner && " $* " == *" $url "* ]] || continue
            if ask_etcd localhost cluster/member/promote "{\"ID\":\"$id\"}" >/dev/null; then note "promoted the learner at $url"; fi
        done < <(jq -r '.members[] | select(.name) | "\(.ID) \(if .isLearner then "learner" else "voter" end) \(.peerURLs[0])"' <<<"$members")
    fi
    [ "$SECONDS" -lt "$until" ] || break
    sleep 1
done
[ -n "$members" ] || end_with unknown 'its member does not list the members'
say members "$members"
end ok
