# promote-learner.sh NODE SECONDS AWAITED PEER_URL...: polls the member list for up to SECONDS, until the peer URL
# AWAITED has a voting member. A learner at a PEER_URL is promoted as soon as etcd allows, because API servers that
# connect to a learner fail, and the operator needs them.
# uses: container etcd-gateway etcd-member etcd-stop etcd-quorum
node=$1 until=$((SECONDS + $2)) awaited=$3
shift 3
expect_node "$node"
has_started || precondition 'this run has not restored etcd on this node'
members=''
while :; do
    if listed=$(ask_etcd localhost 4 v3/cluster/member/list '{}'); then
        members=$listed
        while read -r id role url; do
            [ "$role $url" != "voter $awaited" ] || break 2
            [[ $role = learner && " $* " == *" $url "* ]] || continue
            if ask_etcd localhost 4 v3/cluster/member/promote "{\"ID\":\"$id\"}" >/dev/null; then note "promoted the learner at $url"; fi
        done < <(jq -r '.members[] | select(.name) | "\(.ID) \(if .isLearner then "learner" else "voter" end) \(.peerURLs[0])"' <<<"$members")
    fi
    [ "$SECONDS" -lt "$until" ] || break
    sleep 1
done
[ -n "$members" ] || end_with unknown "could not get the member list from the local member: $(last_error)"
say members "$members"
[ ! -e "$restores/$CPR_RUN.pods" ] || say podRevisions "$(<"$restores/$CPR_RUN.pods")"
# The etcd revision at which the operator last renewed its leader lease.
say operatorLease "$(for prefix in /kubernetes.io /registry; do etcd_keys localhost $prefix/leases/openshift-etcd-operator || :; done |
    sort -k2n | awk 'END { print $2 }')"
end ok
