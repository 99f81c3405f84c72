# The one probe of the local etcd member. activities/etcd/parse/probe.ts parses what it reports.
# uses: http

# Each query is a path of etcd's JSON gateway and a request. All but `status` need a quorum. Any key works for `read`.
declare -A MEMBER_REQUESTS=(
    [status]='maintenance/status {}'
    [members]='cluster/member/list {"linearizable":true}'
    [alarms]='maintenance/alarm {"action":"GET"}'
    [read]='kv/range {"key":"aGVhbHRo","keys_only":true}'
)
# The names of the last queries queued.
declare MEMBER_QUERIES

# Queues the queries for http::send. Sets MEMBER_QUERIES.
# Arguments: SECONDS QUERY...
member::queue_queries() {
    local query body
    platform::find_etcd_gateway
    MEMBER_QUERIES=("${@:2}")
    for query in "${MEMBER_QUERIES[@]}"; do
        body=${MEMBER_REQUESTS[$query]#* }
        http::queue "$query" "$ETCD_GATEWAY/v3/${MEMBER_REQUESTS[$query]%% *}" "data = \"${body//\"/\\\"}\"" \
            "max-time = $(($1 * TIMEOUT_FACTOR))" "cacert = \"$ETCD_CA\"" "cert = \"$ETCD_CERT\"" "key = \"$ETCD_KEY\""
    done
}

# Reports the responses to MEMBER_QUERIES.
member::report_responses() {
    local query HTTP_STATUS CURL_EXIT_CODE HTTP_BODY
    cpr::report member asked
    for query in "${MEMBER_QUERIES[@]}"; do
        http::read_response "$query"
        cpr::report "member.$query.code" "$HTTP_STATUS exit $CURL_EXIT_CODE"
        cpr::report "member.$query.body" "${HTTP_BODY:0:65536}"
    done
}
