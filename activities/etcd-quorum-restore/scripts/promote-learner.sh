# promote-learner.sh NODE SECONDS AWAITED PEER_URL...: polls the member list for up to SECONDS, until the peer URL
# AWAITED has a voting member. A learner at a PEER_URL is promoted as soon as etcd allows, because API servers that
# connect to a learner fail, and the operator needs them.
# uses: etcd-quorum

NODE=$1
deadline=$((SECONDS + $2))
awaited=$3
shift 3
cpr::expect_node "$NODE"
restore::has_started || cpr::refuse 'this run has not restored etcd on this node'
members=''
while :; do
    if listed=$(etcd::request localhost 4 v3/cluster/member/list '{}'); then
        members=$listed
        while read -r id role url; do
            if [ "$role $url" = "voter $awaited" ]; then
                break 2
            fi
            [[ $role = learner && " $* " == *" $url "* ]] || continue
            if etcd::request localhost 4 v3/cluster/member/promote "{\"ID\":\"$id\"}" >/dev/null; then
                cpr::log "promoted the learner at $url"
            fi
        done < <(jq -r '.members[] | select(.name)
            | "\(.ID) \(if .isLearner then "learner" else "voter" end) \(.peerURLs[0])"' <<<"$members")
    fi
    [ "$SECONDS" -lt "$deadline" ] || break
    sleep 1
done
[ -n "$members" ] || cpr::abort unknown "could not get the member list from the local member: $(cpr::last_error)"
cpr::report members "$members"
if [ -e "$RESTORES_DIR/$CPR_RUN.pods" ]; then
    cpr::report podRevisions "$(<"$RESTORES_DIR/$CPR_RUN.pods")"
fi
# The etcd revision at which the operator last renewed its leader lease.
cpr::report operatorLease "$(
    for prefix in /kubernetes.io /registry; do
        etcd::list_keys localhost $prefix/leases/openshift-etcd-operator || :
    done | sort -k2n | awk 'END { print $2 }'
)"
cpr::finish ok
