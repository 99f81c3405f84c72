# For observe-kubelet.sh: queries the local etcd member.
member_questions=(status members alarms read)
ask_member_later() {
    local as
    find_gateway
    if [ ! -e "$etcd_cert" ] || [ ! -e "$etcd_key" ] || [ ! -e "$etcd_ca" ]; then member_questions=(); return; fi
    # A longer timeout than the other queries, so that a busy member is not reported as down.
    as=("cacert = \"$etcd_ca\"" "cert = \"$etcd_cert\"" "key = \"$etcd_key\"" 'max-time = 4')
    ask_later status "$gateway/v3/maintenance/status" "${as[@]}" 'data = "{}"'
    ask_later members "$gateway/v3/cluster/member/list" "${as[@]}" 'data = "{\"linearizable\":true}"'
    ask_later alarms "$gateway/v3/maintenance/alarm" "${as[@]}" 'data = "{\"action\":\"GET\"}"'
    # Any key works, even a nonexistent one: a linearizable read waits for a quorum.
    ask_later read "$gateway/v3/kv/range" "${as[@]}" 'data = "{\"key\":\"aGVhbHRo\",\"keys_only\":true}"'
}
say_member() {
    local name
    say member asked
    for name in "${member_questions[@]}"; do
        answer_of "$name"
        say "member.$name.code" "$status exit $rc"
        say "member.$name.body" "${reply:0:65536}"
        if [[ $name == members && $reply == *peerURLs* && $reply != *peerURLs*peerURLs* ]] && leads_empty_cluster; then say member.empty yes; fi
    done
}
