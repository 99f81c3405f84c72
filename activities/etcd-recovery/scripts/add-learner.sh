# add-learner.sh NODE CLUSTER add|promote PEER_URL: through the local member, adds a learner at PEER_URL unless a member
# is listed there, or promotes it. A learner does not count toward quorum, so one that never starts does no harm.
# Tries for up to 20 s: etcd refuses while a member has just connected, or the learner has not caught up.
# uses: etcd-membership

NODE=$1
CLUSTER=$2
change=$3
PEER_URL=$4
# Set by read_member.
declare MEMBER_ID MEMBER_ROLE
cpr::expect_node "$NODE"
[[ $PEER_URL =~ ^https?://[][A-Za-z0-9.:-]+$ ]] || cpr::fail "'$PEER_URL' is not a valid peer URL"
if [ "$change" != add ] && [ "$change" != promote ]; then
    cpr::fail "'$change' is not a valid membership change"
fi
cpr::lock
cpr::refuse_if_aborted

# Sets MEMBER_ID, and MEMBER_ROLE (voter, learner or absent).
read_member() {
    member::expect_identity "$CLUSTER"
    read -r MEMBER_ID MEMBER_ROLE < <(exec jq -r --arg url "$PEER_URL" '
        first(.members[] | select(.peerURLs | index($url))
            | "\(.ID) \(if .isLearner then "learner" else "voter" end)") // "0 absent"' "$WORK_DIR/members")
}

# Unlike etcd::request, keeps etcd's reason for a refusal.
# Arguments: PATH BODY
change_membership() {
    curl -q -gsS --noproxy '*' -m 8 --cacert "$ETCD_CA" --cert "$ETCD_CERT" --key "$ETCD_KEY" -d "$2" \
        "$ETCD_GATEWAY/v3/cluster/member/$1" >"$WORK_DIR/reply" 2>&1 || :
    CHANGED=yes
}

CHANGED=no
deadline=$((SECONDS + 20 * TIMEOUT_FACTOR))
: >"$WORK_DIR/reply"
read_member
while [ "$SECONDS" -lt "$deadline" ]; do
    case $change:$MEMBER_ROLE in
    add:absent) change_membership add "{\"peerURLs\":[\"$PEER_URL\"],\"isLearner\":true}" ;;
    promote:learner) change_membership promote "{\"ID\":\"$MEMBER_ID\"}" ;;
    *) break ;;
    esac
    # The response can be lost, so the member list is authoritative.
    read_member
    case $change:$MEMBER_ROLE in
    add:absent | promote:learner) sleep 0.5 ;;
    *) cpr::log "the member at $PEER_URL is now a $MEMBER_ROLE" ;;
    esac
done
cpr::report changed "$CHANGED"
cpr::report role "$MEMBER_ROLE"
cpr::report id "$MEMBER_ID"
cpr::report refusal "$(jq -r '.message // ""' "$WORK_DIR/reply" 2>/dev/null || cpr::last_error "$WORK_DIR/reply")"
cpr::report others "$(jq -r --arg id "$MEMBER_ID" \
    '[.members[] | select(.ID != $id) | "\(.name // .ID)=\(.peerURLs[])"] | join(",")' "$WORK_DIR/members")"
cpr::finish ok
