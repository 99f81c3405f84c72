# observe-kubelet.sh NODE WINDOW_MINUTES [RUN]: reports the state of this master's kubelet, etcd member and API server.
# With `health` instead of the minutes, reports only the health of etcd and the API server; with
# `installation`, only how the node was installed.
# Read-only, takes no lock. Returns certificates, hashes, dates and counts, never a key, a token or a kubeconfig.
#
# Starting processes is the main cost of an observation. So the shell reads what it can, openssl, sha256sum and curl
# each run once in a batch, and only anomalies are checked individually.
# uses: installation container etcd-gateway credentials ask-api ask-together api-server etcd-empty etcd-probe kubelet-certificates kubelet-credentials kubelet-issue kubelet-leftovers kubelet-log
node=$1 window=$2 own_run=${3:-}
expect_node "$node"
say_installation
[ "$window" != installation ] || end ok

ask_later api "$local_api/readyz" insecure
ask_later etcd "$etcd_readyz" insecure
ask_later metrics "$etcd_health"
say_health() { # NAME...
    local name
    for name; do
        answer_of "$name"
        if [ "$rc" = 0 ]; then say "health.$name.code" "$status"; else say "health.$name.code" "$status exit $rc"; fi
        say "health.$name.body" "${reply:0:300}"
    done
}
if [ "$window" = health ]; then
    ask_together api etcd metrics
    say_health api etcd metrics
    end ok
fi

# Runs in the background, so that a hung container runtime delays nothing else.
pods() {
    cri_list 5 pods 'map(select(.annotations["kubernetes.io/config.source"] == "file")
        | {namespace: .metadata.namespace, name: .metadata.name, state, createdAt, hash: .annotations["kubernetes.io/config.hash"]})' \
        >"$work/pods" 2>"$work/pods.error" || echo "exit code $?: $(last_error "$work/pods.error")" >"$work/pods.failed"
}
pods &

pod_files=()
for file in "$manifests"/*; do if [ -f "$file" ] && [ ${#pod_files[@]} -lt 40 ]; then pod_files+=("$file"); fi; done
find_client_files
add_sums "$kubeconfig" "$bootstrap" "${clients[@]}" "${pod_files[@]}" "$admin_kubeconfigs"/*.kubeconfig
look_at_certificates

# All requests go out in one batch, so a timeout overlaps with the remaining work.
ask_later kubelet http://127.0.0.1:10248/healthz
queue_member_queries 4 status members alarms read
# A missing file can make curl reject the whole batch.
[ -e "$etcd_cert" ] && [ -e "$etcd_key" ] && [ -e "$etcd_ca" ] || member_queries=()
together=(api etcd metrics kubelet "${member_queries[@]}")
# named: whether the kubelet's kubeconfig references its current certificate, and that file exists.
named=no api_servers=() form=()
kubeconfig_form kubeconfig "$kubeconfig"
if [ ${#form[@]} != 0 ]; then
    if [ "$root${form[cert_file]}" -ef "$current" ]; then named=yes
    elif [ "$root${form[cert_file]}" = "$current" ]; then named=missing; fi
    api_servers+=("${form[server]}")
    ask_as_form_later who "$reviews" "$review"
    form=()
fi
kubeconfig_form bootstrap "$bootstrap"
if [ ${#form[@]} != 0 ]; then
    api_servers+=("${form[server]}")
    ask_as_form_later may "$access_reviews" "$access_review"
fi
ask_together "${together[@]}" &
asking=$!

say nodeName "$node"
at=${EPOCHREALTIME:-$(date +%s.%6N)}
printf -v now '%(%FT%T)T' "${at%.*}"
say nodeTime "$now.${at:(-6):3}Z"
say unit "$unit"
if [ "$platform" = kubeadm ]; then
    say paths.kubeconfig "${kubeconfig#"$root"}"
    say paths.bootstrap "${bootstrap#"$root"}"
    say paths.clientCertificate "${current#"$root"}"
    if etcd_would_start_empty; then say etcdWouldStartEmpty yes; fi
    if runtime=$(runtime_unit); then say runtimeUnit "$runtime"
    elif [ -d "$root/run/crio" ]; then say runtimeUnit crio; else say runtimeUnit containerd; fi
fi
{ read -r _ && read -r _ _ _ free _; } < <(exec df -PB1 "$root/var/lib/kubelet")
say disk "$free"
if [ -w "$root/var/lib/kubelet" ]; then say diskWritable yes; else say diskWritable no; fi

# If the journal was cut off, the counts are still valid, but zero no longer means that a pattern is absent.
counted=yes
log_counts "$window" "${api_servers[@]}" >"$work/journal" || counted="exit code $?"
say_file journal "$work/journal"
say journalCounted "$counted"
say faultsCounted yes
say journalWindow "$window"

# The etcd backup locations from the OpenShift documentation, and cpr's own.
newest=''
for file in "$root"/home/core/{assets/,}backup/snapshot_*.db "$root"/var/lib/etcd-recovery/*/snapshot*.db; do
    if [ -s "$file" ] && { [ -z "$newest" ] || [ "$file" -nt "$newest" ]; }; then newest=$file; fi
done
declare -A changed=()
while read -r at file; do changed[$file]=$at; done < <(exec stat -Lc '%Y %n' -- "${pod_files[@]}" ${newest:+"$newest"} 2>/dev/null)
say snapshot "${newest#"$root"}"
say snapshotTaken "${changed[${newest:-none}]:-}"
for number in "${!pod_files[@]}"; do
    file=${pod_files[number]}
    say "manifest.$number.file" "${file##*/}"
    say_hash "manifest.$number.sha256" "$file"
    say "manifest.$number.changed" "${changed[$file]:-$(stat -Lc %Y "$file")}"
    # A static pod's name is only in the file itself. The worker parses the body and does not pass it on.
    text_of "$file"
    say "manifest.$number.body" "${text:0:262144}"
done

present=${sums[$bootstrap]:-missing}
say_output runs runs
say_output halfWritten half_written
say_output etcdKept kept_of_etcd
# A held lock means that another run is active or a script is hung. This probe releases the lock immediately.
if [ -e "$run_state/lock" ] && ! flock -n -s 8 8<"$run_state/lock"; then say lockHeld yes; else say lockHeld no; fi
scan
say_file admin "$work/admin"
if [ -s "$work/temporary" ]; then say temporary "$(sort -u "$work/temporary")"; else say temporary ''; fi

# Pod logs and exec need the serving certificate. A self-signed one, as on plain Kubernetes, is stored elsewhere.
if [ -e "$pki/kubelet-server-current.pem" ]; then first_pem "$pki/kubelet-server-current.pem" || pem=unreadable; say servingPem "$pem"
elif [ ! -e "$pki/kubelet.crt" ]; then say servingPem missing; fi

wait "$asking" || :
credentials() {
    identity
    say identity.accepted "$who"
    say identity.detail "$who_detail"
    say identity.username "$who_name"
    say identity.groups "$who_groups"
    certificate
    client_files
    if [ "$platform" = kubeadm ]; then
        if [ "$named $who_name" = "yes system:node:$node" ] && [ "$admins" = none ]; then say_issuer no; else say_issuer yes; fi
    fi
    [ "$who_name" != "system:node:$node" ] || return 0
    admin_kubeconfig localhost admin.0
    admin_kubeconfig localhost-recovery admin.1
    admin_kubeconfig lb-int admin.2
}
# Runs in the background if the API server has not responded yet, because retries may be slow.
apart() {
    work=$work/credentials
    mkdir "$work"
    credentials
}
answer_of who
asking=''
if [ "$status" != 000 ]; then credentials; else apart & asking=$!; fi
bootstrap_accepted
say accepted "$accepted"
say acceptedDetail "$accepted_detail"
answer_of api
# With --anonymous-auth=false, /readyz requires authentication, so use the kubelet's certificate if there is one.
if [[ $status = 40[13] ]] && [ -e "$current" ] && ! may_be_admin "$current"; then
    ask_later api "$local_api/readyz" insecure "cert = \"$current\"" "key = \"$current\""
    ask_together api
fi
# Retry once to distinguish a hung kubelet from a busy one.
answer_of kubelet
if [ "$rc" = 28 ]; then ask_together kubelet; fi

if [ -n "$asking" ]; then
    wait "$asking" || fail 'could not inspect the kubelet credentials'
    cat "$work/credentials/values" >>"$work/values"
fi
wait
say_health api etcd metrics kubelet
say_member_responses
answer_of members
if [[ $reply == *peerURLs* && $reply != *peerURLs*peerURLs* ]] && leads_empty_cluster; then say member.empty yes; fi
# Reported only if the query succeeded: "no sandbox" is a finding, but a failed query is not.
if [ -s "$work/pods" ]; then say_file pods "$work/pods"
elif [ -e "$work/pods.failed" ]; then say_file podsFailed "$work/pods.failed"; fi
end ok
