# Before observe-kubelet.sh: what the etcd member on this master answers itself. Its JSON gateway takes a fifth of what etcdctl takes.
member_questions=(status members alarms read)
ask_member_later() {
    local certificates=$root/etc/kubernetes/static-pod-resources/etcd-certs manifest=$root/etc/kubernetes/manifests/etcd-pod.yaml
    local own=$certificates/secrets/etcd-all-certs/etcd-peer-$node authorities port=2379 as
    authorities=$certificates/configmaps/etcd-all-bundles/server-ca-bundle.crt
    [ -e "$authorities" ] || authorities=$certificates/configmaps/etcd-serving-ca/ca-bundle.crt
    if [ ! -e "$own.crt" ] || [ ! -e "$own.key" ] || [ ! -e "$authorities" ]; then member_questions=(); return; fi
    # A port of its own, where etcd was told to keep HTTP apart from gRPC.
    if [ -f "$manifest" ] && text_of "$manifest" && [[ $text =~ --listen-client-http-urls=[^\ ]*:([0-9]+) ]]; then port=${BASH_REMATCH[1]}; fi
    # Longer than the others: what is busy is not dead.
    as=("cacert = \"$authorities\"" "cert = \"$own.crt\"" "key = \"$own.key\"" 'max-time = 4')
    ask_later status "https://localhost:$port/v3/maintenance/status" "${as[@]}" 'data = "{}"'
    ask_later members "https://localhost:$port/v3/cluster/member/list" "${as[@]}" 'data = "{\"linearizable\":true}"'
    ask_later alarms "https://localhost:$port/v3/maintenance/alarm" "${as[@]}" 'data = "{\"action\":\"GET\"}"'
    # Any key will do, also one that does not exist: a linearizable read waits until a majority has agreed.
    ask_later read "https://localhost:$port/v3/kv/range" "${as[@]}" 'data = "{\"key\":\"aGVhbHRo\",\"keys_only\":true}"'
}
say_member() {
    local name
    say member asked
    for name in "${member_questions[@]}"; do
        answer_of "$name"
        say "member.$name.code" "$status exit $rc"
        say "member.$name.body" "${reply:0:65536}"
    done
}
