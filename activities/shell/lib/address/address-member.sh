# Finds a moved master's etcd member in the member list.
# uses: etcd-gateway

# The output of moved_member::find: a decimal ID, and a JSON array.
declare MOVED_MEMBER_ID MOVED_PEER_URLS

# Asks the member on HOST. Fails if it does not respond, has no quorum, or does not share this master's etcd CA.
# Arguments: HOST
moved_member::find() {
    local found name=${ETCD_FLAGS[name]:-default}
    etcd::request "$1" 5 v3/cluster/member/list '{"linearizable":true}' >"$WORK_DIR/members" || return
    found=$(jq -ner --arg name "$name" '[input.members[] | select(.name == $name)] | select(length == 1)[]
        | "\(.ID) \(.peerURLs | tojson)"' "$WORK_DIR/members") ||
        cpr::refuse "etcd on $1 does not list exactly one member named $name"
    read -r MOVED_MEMBER_ID MOVED_PEER_URLS <<<"$found"
}
