# Probes the local member and checks its identity. IDs are decimal strings, because jq would round 64-bit numbers.
# uses: etcd-gateway etcd-member etcd-probe

# Writes the response to each query to $WORK_DIR/<query>.
# Arguments: SECONDS QUERY...
member::probe() {
    local query HTTP_STATUS CURL_EXIT_CODE HTTP_BODY
    member::queue_queries "$@"
    http::send "${MEMBER_QUERIES[@]}"
    for query in "${MEMBER_QUERIES[@]}"; do
        http::read_response "$query"
        if [ "$HTTP_STATUS" = 404 ]; then
            member::query_with_etcdctl "$1" "$query"
        fi
    done
}

# For --enable-grpc-gateway=false. Records etcdctl's response in the gateway's format.
# Arguments: SECONDS QUERY
member::query_with_etcdctl() {
    local ETCD_CONTAINER words
    case $2 in
    status) words=(endpoint status) ;;
    members) words=(member list) ;;
    alarms) words=(alarm list) ;;
    read) words=(get health --keys-only) ;;
    esac
    ETCD_CONTAINER=$(etcd::list_containers "$NODE" | etcd::choose_container) || return 0
    if platform::exec_in_etcd $(($1 + 4)) etcdctl "--command-timeout=$1s" -w json "${words[@]}" \
        >"$WORK_DIR/etcdctl" 2>"$WORK_DIR/etcdctl-error"; then
        sed -E 's/^\[.*"Status":(.*)\}\]$/\1/; s/"(ID|memberID|cluster_id|member_id|leader)":([0-9]+)/"\1":"\2"/g' \
            "$WORK_DIR/etcdctl" >"$WORK_DIR/$2"
        echo "$2 200 0" >>"$WORK_DIR/answers"
    elif grep -q '^Error: context deadline exceeded' "$WORK_DIR/etcdctl-error"; then
        echo "$2 000 28" >>"$WORK_DIR/answers"
    fi
}

# Succeeds if the query did.
# Arguments: QUERY
member::responded() {
    local HTTP_STATUS CURL_EXIT_CODE HTTP_BODY
    http::read_response "$1"
    [ "$HTTP_STATUS $CURL_EXIT_CODE" = '200 0' ]
}

# Prints why the query failed.
# Arguments: QUERY
member::query_error() {
    local HTTP_STATUS CURL_EXIT_CODE HTTP_BODY
    http::read_response "$1"
    case $CURL_EXIT_CODE in
    0) echo "HTTP $HTTP_STATUS: ${HTTP_BODY:0:200}" ;;
    7) echo 'connection refused' ;;
    28) echo 'timed out' ;;
    *) echo "curl exited with code $CURL_EXIT_CODE" ;;
    esac
}

# Exits with an unknown outcome if the query failed.
# Arguments: QUERY DESCRIPTION
member::require_response() {
    member::responded "$1" || cpr::abort unknown "could not get $2 from the local member: $(member::query_error "$1")"
}

# Prints the cluster ID in hexadecimal. Call after probing `status`.
member::cluster_id() {
    printf %x "$(jq -r .header.cluster_id "$WORK_DIR/status")"
}

# Succeeds if the local member has a leader.
# A member that is stopped, exiting, or was started without quorum does not respond. Any other failure proves nothing.
member::has_leader() {
    local HTTP_STATUS CURL_EXIT_CODE HTTP_BODY leader
    member::probe 4 status
    http::read_response status
    case $CURL_EXIT_CODE in
    7 | 28 | 35 | 55 | 56) return 1 ;;
    esac
    member::require_response status 'the status'
    # A learner keeps reporting its last leader indefinitely.
    leader=$(jq -ner 'input | select(.header) | if .isLearner then "0" else .leader // "0" end' "$WORK_DIR/status") ||
        cpr::abort unknown 'the local member reported its status in an unknown format'
    [ "$leader" != 0 ]
}

# Refuses unless the local member has these IDs.
# Fails without quorum. The list is in $WORK_DIR/members.
# Arguments: CLUSTER [MEMBER]
member::expect_identity() {
    local identity
    member::probe 8 members
    member::require_response members 'the member list'
    identity=$(jq -ner 'input | select(.members[0].ID) | "\(.header.cluster_id) \(.header.member_id)"' \
        "$WORK_DIR/members") ||
        cpr::abort unknown 'the local member listed the members in an unknown format'
    [ "${identity% *}" = "$1" ] || cpr::refuse "the local member belongs to cluster ${identity% *}, not $1"
    if [ $# != 1 ] && [ "${identity#* }" != "$2" ]; then
        cpr::refuse "the local member is ${identity#* }, not $2"
    fi
}
