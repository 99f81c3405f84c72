# Probes the local member and checks its identity. IDs are decimal strings, because jq would round 64-bit numbers.

probe_member() { # SECONDS QUERY...: each response is in $work/<query>
    local query status rc reply
    queue_member_queries "$@"
    ask_together "${member_queries[@]}"
    for query in "${member_queries[@]}"; do
        answer_of "$query"
        [ "$status" != 404 ] || query_without_gateway "$1" "$query"
    done
}
# For --enable-grpc-gateway=false. Records etcdctl's response in the gateway's format.
query_without_gateway() { # SECONDS QUERY
    local shell words
    case $2 in
    status) words=(endpoint status) ;;
    members) words=(member list) ;;
    alarms) words=(alarm list) ;;
    read) words=(get health --keys-only) ;;
    esac
    shell=$(etcd_containers "$node" | etcd_shell) || return 0
    if in_member $(($1 + 4)) etcdctl "--command-timeout=$1s" -w json "${words[@]}" >"$work/etcdctl" 2>"$work/etcdctl-error"; then
        sed -E 's/^\[.*"Status":(.*)\}\]$/\1/; s/"(ID|memberID|cluster_id|member_id|leader)":([0-9]+)/"\1":"\2"/g' "$work/etcdctl" >"$work/$2"
        echo "$2 200 0" >>"$work/answers"
    elif grep -q '^Error: context deadline exceeded' "$work/etcdctl-error"; then
        echo "$2 000 28" >>"$work/answers"
    fi
}
member_responded() { # QUERY
    local status rc reply
    answer_of "$1"
    [ "$status $rc" = '200 0' ]
}
query_error() { # QUERY
    local status rc reply
    answer_of "$1"
    case $rc in
    0) echo "HTTP $status: ${reply:0:200}" ;;
    7) echo 'connection refused' ;;
    28) echo 'timed out' ;;
    *) echo "curl exited with code $rc" ;;
    esac
}
require_response() { # QUERY WHAT
    member_responded "$1" || end_with unknown "could not get $2 from the local member: $(query_error "$1")"
}
responding_cluster() { printf %x "$(jq -r .header.cluster_id "$work/status")"; } # after probing `status`; hexadecimal

# A member that is stopped, exiting, or was started without quorum does not respond. Any other failure proves nothing.
has_leader() {
    local status rc reply leader
    probe_member 4 status
    answer_of status
    case $rc in 7 | 28 | 35 | 55 | 56) return 1 ;; esac
    require_response status 'the status'
    # A learner keeps reporting its last leader indefinitely.
    leader=$(jq -ner 'input | select(.header) | if .isLearner then "0" else .leader // "0" end' "$work/status") ||
        end_with unknown 'the local member reported its status in an unknown format'
    [ "$leader" != 0 ]
}

# Fails without quorum. The list is in $work/members.
expect_member() { # CLUSTER [MEMBER]
    local identity
    probe_member 8 members
    require_response members 'the member list'
    identity=$(jq -ner 'input | select(.members[0].ID) | "\(.header.cluster_id) \(.header.member_id)"' "$work/members") ||
        end_with unknown 'the local member listed the members in an unknown format'
    [ "${identity% *}" = "$1" ] || precondition "the local member belongs to cluster ${identity% *}, not $1"
    [ $# = 1 ] || [ "${identity#* }" = "$2" ] || precondition "the local member is ${identity#* }, not $2"
}
