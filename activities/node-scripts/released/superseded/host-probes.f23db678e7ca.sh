# For observe-host.sh: probes the local components, the connections to the other masters, and admission.

say_answer() { # KEY NAME
    answer_of "$2"
    say "$1.code" "$status exit $rc"
    say "$1.body" "${reply:0:8192}"
}

# Runs in the background, and collects its results in $work/probes/values.
probe() {
    local as_etcd=() as_kubelet=() first=(readyz controller scheduler) second=() peers=() name url uid=''
    work=$work/probes
    mkdir "$work"
    : >"$work/values"
    find_gateway
    if [ -e "$etcd_key" ]; then
        as_etcd=("cacert = \"$etcd_ca\"" "cert = \"$etcd_cert\"" "key = \"$etcd_key\"")
        # Not linearizable, so that a member without quorum also names its peers.
        ask_later members "$gateway/v3/cluster/member/list" "${as_etcd[@]}" 'data = "{}"' 'max-time = 2'
        first+=(members)
    fi
    # Any other certificate in this file could be cluster-admin.
    if [ -e "$current" ] && is_own_and_valid "$current" 2>/dev/null; then
        as_kubelet=(insecure "cert = \"$current\"" "key = \"$current\"")
        ask_later node "$local_api/api/v1/nodes/$node?resourceVersion=0" "${as_kubelet[@]}" 'max-time = 2'
        first+=(node)
    fi
    ask_later readyz "$local_api/readyz" insecure
    component_url url kube-controller-manager 10257
    ask_later controller "$url/healthz" insecure
    component_url url kube-scheduler 10259
    ask_later scheduler "$url/healthz" insecure
    ask_together "${first[@]}"
    # A timeout is retried, to distinguish a hung component from a busy one.
    for name in controller scheduler; do answer_of "$name"; if [ "$rc" = 28 ]; then second+=("$name"); fi; done

    answer_of node
    if [ "$status" = 200 ]; then
        { read -r uid && read -r name; } < <(exec jq -r '.metadata.uid,
            ([.status.conditions[]? | select(.status == "True") | .type] | join(" "))' "$work/node")
        say conditions "$name"
        say read.code '200 exit 0'
    elif [ ${#as_kubelet[@]} != 0 ]; then say_answer read node; fi
    [ -z "$uid" ] || ask_admission_later
    answer_of members
    [ "$status" != 200 ] || ask_peers_later
    [ ${#second[@]} = 0 ] || ask_together "${second[@]}"
    for name in readyz controller scheduler; do say_answer "$name" "$name"; done
    if [ -n "$uid" ]; then say_answer admission.0 default; say_answer admission.1 kube-system; fi
    say_peers
}

# A dry run passes through admission and stores nothing. cpr may not create pods, but a kubelet may create mirror pods.
ask_admission_later() {
    local namespace
    printf '%s' '{"apiVersion":"v1","kind":"Pod","metadata":{"name":"cpr-admission-check","annotations":{"kubernetes.io/config.mirror":"dry-run"},
        "ownerReferences":[{"apiVersion":"v1","kind":"Node","name":"'"$node"'","uid":"'"$uid"'","controller":true}]},
        "spec":{"nodeName":"'"$node"'","containers":[{"name":"pause","image":"registry.k8s.io/pause:3.10",
        "resources":{"limits":{"cpu":"100m","memory":"64Mi"}},"securityContext":{"runAsNonRoot":true,"allowPrivilegeEscalation":false,
        "capabilities":{"drop":["ALL"]},"seccompProfile":{"type":"RuntimeDefault"}}}]}}' >"$work/pod.json"
    for namespace in default kube-system; do
        ask_later "$namespace" "$local_api/api/v1/namespaces/$namespace/pods?dryRun=All" "${as_kubelet[@]}" \
            'header = "Content-Type: application/json"' "data-binary = \"@$work/pod.json\""
        second+=("$namespace")
    done
}

# Uses etcd's addresses of the masters: those in the inventory may only be valid for SSH.
ask_peers_later() {
    local name host port as
    while read -r name host; do
        [[ $name != "$node" && $name =~ ^[a-z0-9.-]+$ && $host =~ ^[][A-Za-z0-9.:-]+$ ]] || continue
        for port in "$peer_port" "${etcd_url##*:}" "${local_api##*:}" 10250; do
            as=(insecure)
            if [ "$port" = "$peer_port" ] || [ "$port" = "${etcd_url##*:}" ]; then as=("${as_etcd[@]}"); fi
            # etcd's peer port offers HTTP/2, but does not serve it.
            ask_later "peer${#peers[@]}" "https://$host:$port/version" "${as[@]}" http1.1 'max-time = 1.5'
            second+=("peer${#peers[@]}")
            peers+=("$name $port")
        done
    done < <(exec jq -r '.members[]? | select(.name) | "\(.name) \(.peerURLs[0] | sub("^https?://"; "") | sub(":[0-9]+$"; ""))"' "$work/members")
}

# A failed connection is retried alone, which rules out a busy moment and yields curl's error message.
say_peers() {
    local number
    for number in "${!peers[@]}"; do
        answer_of "peer$number"
        [ "$status" = 000 ] || continue
        printf '%s\n' "${question[peer$number]}" show-error 'write-out = "\n%{http_code} %{time_connect}"' >"$work/retry$number"
        { curl -q -K "$work/retry$number" 2>&1 || :; } >"$work/retried$number" &
    done
    wait
    for number in "${!peers[@]}"; do
        say "peer.$number" "${peers[number]}"
        if [ -e "$work/retried$number" ]; then say_file "peer.$number.retry" "$work/retried$number"; fi
    done
}
