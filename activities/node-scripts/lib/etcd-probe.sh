# The one probe of the local etcd member. activities/etcd/parse/probe.ts parses what it reports.
# Each query is a path of etcd's JSON gateway and a request. All but `status` need a quorum. Any key works for `read`.
declare -A member_request=(
    [status]='maintenance/status {}'
    [members]='cluster/member/list {"linearizable":true}'
    [alarms]='maintenance/alarm {"action":"GET"}'
    [read]='kv/range {"key":"aGVhbHRo","keys_only":true}'
)
queue_member_queries() { # SECONDS QUERY...: for ask_together; sets member_queries
    local query body
    find_gateway
    member_queries=("${@:2}")
    for query in "${member_queries[@]}"; do
        body=${member_request[$query]#* }
        ask_later "$query" "$gateway/v3/${member_request[$query]%% *}" "data = \"${body//\"/\\\"}\"" "max-time = $1" \
            "cacert = \"$etcd_ca\"" "cert = \"$etcd_cert\"" "key = \"$etcd_key\""
    done
}
say_member_responses() {
    local query status rc reply
    say member asked
    for query in "${member_queries[@]}"; do
        answer_of "$query"
        say "member.$query.code" "$status exit $rc"
        say "member.$query.body" "${reply:0:65536}"
    done
}
