# observe-kubelet.sh NODE WINDOW_MINUTES [RUN]: what one look at this master shows of its kubelet, its etcd and its API server; with `health`
# instead of the minutes only how the latter two are.
# Changes nothing, takes no lock. Sends certificates, hashes, dates and counts; never a key, a token or a kubeconfig.
#
# Every look costs each master what its programs cost to start. So the shell reads what it can itself, openssl, sha256sum and curl are started
# once for all there is, and only what is out of the ordinary is asked one by one.
node=$1 window=$2 own_run=${3:-}
expect_node "$node"

ask_later api https://localhost:6443/readyz insecure
ask_later etcd https://127.0.0.1:9980/readyz insecure      # OpenShift's readyz container
ask_later metrics http://127.0.0.1:9978/health             # etcd itself, where its metrics are plain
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

# A container runtime that hangs keeps nobody waiting but this.
pods() {
    timeout 5 crictl pods -o json >"$work/pods.json" 2>"$work/pods.error" || { echo "exit code $?: $(tail -n1 "$work/pods.error")" >"$work/pods.failed"; return 0; }
    exec jq -c '[.items[] | select(.annotations["kubernetes.io/config.source"] == "file")
        | {namespace: .metadata.namespace, name: .metadata.name, state, createdAt, hash: .annotations["kubernetes.io/config.hash"]}]' \
        "$work/pods.json" >"$work/pods" 2>/dev/null
}
pods &

manifests=()
for file in "$root"/etc/kubernetes/manifests/*; do if [ -f "$file" ] && [ ${#manifests[@]} -lt 40 ]; then manifests+=("$file"); fi; done
find_client_files
add_sums "$kubeconfig" "$bootstrap" "${clients[@]}" "${manifests[@]}" "$admin_kubeconfigs"/*.kubeconfig
look_at_certificates

# All that is asked, in one go. A dead one is waited for beside everything else.
ask_later kubelet http://127.0.0.1:10248/healthz
ask_member_later
together=(api etcd metrics kubelet "${member_questions[@]}")
# named: whether the kubelet's kubeconfig names its current certificate, and that is there.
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
{ read -r _ && read -r _ _ _ free _; } < <(exec df -PB1 "$root/var/lib/kubelet")
say disk "$free"
if [ -w "$root/var/lib/kubelet" ]; then say diskWritable yes; else say diskWritable no; fi

# What was counted before it was cut is still true, but nothing is not known to be absent any more.
counted=yes
log_counts "$window" "${api_servers[@]}" >"$work/journal" || counted="exit code $?"
say_file journal "$work/journal"
say journalCounted "$counted"
say faultsCounted yes
say journalWindow "$window"

# Where OpenShift's manual has people write their backups of etcd, and ours.
newest=''
for file in "$root"/home/core/{assets/,}backup/snapshot_*.db "$root"/var/lib/etcd-recovery/*/snapshot*.db; do
    if [ -s "$file" ] && { [ -z "$newest" ] || [ "$file" -nt "$newest" ]; }; then newest=$file; fi
done
declare -A changed=()
while read -r at file; do changed[$file]=$at; done < <(exec stat -Lc '%Y %n' -- "${manifests[@]}" ${newest:+"$newest"} 2>/dev/null)
say snapshot "${newest#"$root"}"
say snapshotTaken "${changed[${newest:-none}]:-}"
for number in "${!manifests[@]}"; do
    file=${manifests[number]}
    say "manifest.$number.file" "${file##*/}"
    say_hash "manifest.$number.sha256" "$file"
    say "manifest.$number.changed" "${changed[$file]:-$(stat -Lc %Y "$file")}"
    # What a static pod is called stands in the file alone. It is read by the worker and goes no further.
    text_of "$file"
    say "manifest.$number.body" "${text:0:262144}"
done

present=${sums[$bootstrap]:-missing}
say_output runs runs
say_output halfWritten half_written
say_output etcdKept kept_of_etcd
# Somebody works here just now, or a script of ours hangs. Let go of at once: it is only a question.
if [ -e "$run_state/lock" ] && ! flock -n -s 8 8<"$run_state/lock"; then say lockHeld yes; else say lockHeld no; fi
scan
say_file admin "$work/admin"
if [ -s "$work/temporary" ]; then say temporary "$(sort -u "$work/temporary")"; else say temporary ''; fi

# Without it nobody gets logs or a shell of this node's pods. A kubelet that signs its own, as on plain Kubernetes, keeps it elsewhere.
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
    [ "$who_name" != "system:node:$node" ] || return 0
    admin_kubeconfig localhost admin.0
    admin_kubeconfig localhost-recovery admin.1
    admin_kubeconfig lb-int admin.2
}
# Beside all else where the API server has no plain answer yet: whoever asks it again may have to wait.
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
# With --anonymous-auth=false it tells nobody how it is but whom it knows: this kubelet, if it has a certificate.
if [[ $status = 40[13] ]] && [ -e "$current" ] && ! may_be_admin "$current"; then
    ask_later api https://localhost:6443/readyz insecure "cert = \"$current\"" "key = \"$current\""
    ask_together api
fi
# A kubelet that hangs does so twice; one that was only busy does not.
answer_of kubelet
if [ "$rc" = 28 ]; then ask_together kubelet; fi

if [ -n "$asking" ]; then
    wait "$asking" || fail 'the credentials of the kubelet could not be looked at'
    cat "$work/credentials/values" >>"$work/values"
fi
wait
say_health api etcd metrics kubelet
say_member
# Said or not at all: "no sandbox" is a finding, "could not be asked" is none.
if [ -s "$work/pods" ]; then say_file pods "$work/pods"
elif [ -e "$work/pods.failed" ]; then say_file podsFailed "$work/pods.failed"; fi
end ok
