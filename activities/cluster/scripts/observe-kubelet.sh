# observe-kubelet.sh NODE WINDOW_MINUTES [RUN [or-renamed [was-hung]]]: reports this master's kubelet, etcd member and
# API server. With `was-hung`, an earlier observation has already told a hung kubelet from a busy one.
# With `health` instead of the minutes, reports only the health of etcd and the API server; with
# `installation`, only how the node was installed.
# Read-only, takes no lock. Returns certificates, hashes, dates and counts, never a key, a token or a kubeconfig.
#
# Starting processes is the main cost of an observation. So the shell reads what it can, openssl, sha256sum and curl
# each run once in a batch, and only anomalies are checked individually.
# uses: container etcd-empty etcd-probe kubelet-credentials kubelet-issue kubelet-leftovers kubelet-log
# uses: unit-dependencies

NODE=$1
window=$2
OBSERVING_RUN=${3:-}
cpr::expect_node "$NODE" "${4:-}"
cpr::report installed "$INSTALLED_PLATFORM"
platform::report_installation
if etcd_unit::is_used; then
    cpr::report systemdEtcd "${ETCD_UNIT_FLAGS["initial-cluster"]:-}"
fi

# Reports the programs that a Kubernetes node often lacks, and the package manager that would install them.
report_missing_programs() {
    local program missing=''
    for program in jq crictl; do
        command -v "$program" >/dev/null || missing+=$program$'\n'
    done
    [ -n "$missing" ] || return 0
    cpr::report missingPrograms "$missing"
    for program in rpm-ostree apt-get tdnf dnf yum zypper pacman; do
        if command -v "$program" >/dev/null; then
            cpr::report packageManager "$program"
            break
        fi
    done
}

report_missing_programs
if [ "$window" = installation ]; then
    cpr::finish ok
fi

http::queue api "$LOCAL_API_URL/readyz" insecure
if etcd_unit::is_used; then
    # Kubespray configures no metrics port, and the client port requires a certificate.
    platform::find_etcd_gateway
    credential=(insecure)
    if [ -e "$ETCD_CERT" ] && [ -e "$ETCD_KEY" ]; then
        credential+=("cert = \"$ETCD_CERT\"" "key = \"$ETCD_KEY\"")
    fi
    http::queue etcd "$ETCD_GATEWAY/health?exclude=NOSPACE" "${credential[@]}"
    http::queue metrics "$ETCD_GATEWAY/health" "${credential[@]}"
else
    http::queue etcd "$ETCD_READYZ_URL" insecure
    http::queue metrics "$ETCD_HEALTH_URL"
fi

# Reports the responses to these requests.
# Arguments: NAME...
report_health() {
    local name
    for name; do
        http::read_response "$name"
        if [ "$CURL_EXIT_CODE" = 0 ]; then
            cpr::report "health.$name.code" "$HTTP_STATUS"
        else
            cpr::report "health.$name.code" "$HTTP_STATUS exit $CURL_EXIT_CODE"
        fi
        cpr::report "health.$name.body" "${HTTP_BODY:0:300}"
    done
}

if [ "$window" = health ]; then
    http::send api etcd metrics
    report_health api etcd metrics
    cpr::finish ok
fi

# Runs in the background, so that a hung container runtime delays nothing else.
list_static_pods() {
    container::list 5 pods 'map(select(.annotations["kubernetes.io/config.source"] == "file")
        | {namespace: .metadata.namespace, name: .metadata.name, state, createdAt,
            hash: .annotations["kubernetes.io/config.hash"]})' \
        >"$WORK_DIR/pods" 2>"$WORK_DIR/pods.error" ||
        echo "exit code $?: $(cpr::last_error "$WORK_DIR/pods.error")" >"$WORK_DIR/pods.failed"
}

list_static_pods &

pod_files=()
for file in "$MANIFEST_DIR"/*; do
    if [ -f "$file" ] && [ ${#pod_files[@]} -lt 40 ]; then
        pod_files+=("$file")
    fi
done
kubelet::find_client_files
kubelet_files::hash_all "$KUBELET_KUBECONFIG" "$BOOTSTRAP_KUBECONFIG" "${CLIENT_CERT_FILES[@]}" "${pod_files[@]}" \
    "$ADMIN_KUBECONFIG_DIR"/*.kubeconfig
kubelet_files::scan

# All requests go out in one batch, so a timeout overlaps with the remaining work.
http::queue kubelet http://127.0.0.1:10248/healthz
member::queue_queries 4 status members alarms read
# A missing file can make curl reject the whole batch.
if [ ! -e "$ETCD_CERT" ] || [ ! -e "$ETCD_KEY" ] || [ ! -e "$ETCD_CA" ]; then
    MEMBER_QUERIES=()
fi
REQUEST_BATCH=(api etcd metrics kubelet "${MEMBER_QUERIES[@]}")
USES_CURRENT_CERT=no
api_servers=()
CONTEXT=()
kubelet::report_kubeconfig kubeconfig "$KUBELET_KUBECONFIG"
if [ ${#CONTEXT[@]} != 0 ]; then
    if [ "$ROOT${CONTEXT[FIELD_CERT_FILE]}" -ef "$KUBELET_CERT" ]; then
        USES_CURRENT_CERT=yes
    elif [ "$ROOT${CONTEXT[FIELD_CERT_FILE]}" = "$KUBELET_CERT" ]; then
        USES_CURRENT_CERT=missing
    fi
    api_servers+=("${CONTEXT[FIELD_SERVER]}")
    kubelet::queue_request who "$IDENTITY_REVIEW_PATH" "$IDENTITY_REVIEW"
    CONTEXT=()
fi
kubelet::report_kubeconfig bootstrap "$BOOTSTRAP_KUBECONFIG"
if [ ${#CONTEXT[@]} != 0 ]; then
    api_servers+=("${CONTEXT[FIELD_SERVER]}")
    kubelet::queue_request may "$ACCESS_REVIEW_PATH" "$ACCESS_REVIEW"
fi
http::send "${REQUEST_BATCH[@]}" &
job=$!

cpr::report nodeName "$NODE"
at=${EPOCHREALTIME:-$(date +%s.%6N)}
printf -v now '%(%FT%T)T' "${at%.*}"
cpr::report nodeTime "$now.${at:(-6):3}Z"
cpr::report unit "$KUBELET_PROPERTIES"
platform::report_kubelet_layout
{ read -r _ && read -r _ _ _ free _; } < <(exec df -PB1 "$ROOT/var/lib/kubelet")
cpr::report disk "$free"
if [ -w "$ROOT/var/lib/kubelet" ]; then
    cpr::report diskWritable yes
else
    cpr::report diskWritable no
fi

# If the journal was cut off, the counts are still valid, but zero no longer means that a pattern is absent.
counted=yes
kubelet::count_log_patterns "$window" "${api_servers[@]}" >"$WORK_DIR/journal" || counted="exit code $?"
cpr::report_file journal "$WORK_DIR/journal"
cpr::report journalCounted "$counted"
cpr::report faultsCounted yes
cpr::report journalWindow "$window"

# The etcd backup locations from the OpenShift documentation, and cpr's own.
newest=''
for file in "$ROOT"/home/core/{assets/,}backup/snapshot_*.db "$ROOT"/var/lib/etcd-recovery/*/snapshot*.db; do
    if [ -s "$file" ] && { [ -z "$newest" ] || [ "$file" -nt "$newest" ]; }; then
        newest=$file
    fi
done
declare -A modified=()
while read -r at file; do
    modified[$file]=$at
done < <(exec stat -Lc '%Y %n' -- "${pod_files[@]}" ${newest:+"$newest"} 2>/dev/null)
cpr::report snapshot "${newest#"$ROOT"}"
cpr::report snapshotTaken "${modified[${newest:-none}]:-}"
for number in "${!pod_files[@]}"; do
    file=${pod_files[number]}
    cpr::report "manifest.$number.file" "${file##*/}"
    kubelet_files::report_hash "manifest.$number.sha256" "$file"
    cpr::report "manifest.$number.changed" "${modified[$file]:-$(stat -Lc %Y "$file")}"
    # A static pod's name is only in the file itself. The worker parses the body and does not pass it on.
    file::read "$file"
    cpr::report "manifest.$number.body" "${FILE_TEXT:0:262144}"
done

cpr::report_output runs leftovers::list_runs "${FILE_HASHES[$BOOTSTRAP_KUBECONFIG]:-missing}"
cpr::report_output halfWritten leftovers::list_partial_files
cpr::report_output etcdKept leftovers::list_etcd_data
# A held lock means that another run is active or a script is hung. This probe releases the lock immediately.
if [ -e "$STATE_DIR/lock" ] && ! flock -n -s 8 8<"$STATE_DIR/lock"; then
    cpr::report lockHeld yes
else
    cpr::report lockHeld no
fi
cpr::report_output rescue leftovers::print_rescue
leftovers::find_credentials
cpr::report_file admin "$WORK_DIR/admin"
if [ -s "$WORK_DIR/temporary" ]; then
    cpr::report temporary "$(sort -u "$WORK_DIR/temporary")"
else
    cpr::report temporary ''
fi

# Pod logs and exec need the serving certificate. A self-signed one, as on plain Kubernetes, is stored elsewhere.
if [ -e "$KUBELET_PKI/kubelet-server-current.pem" ]; then
    kubelet_files::read_first_pem "$KUBELET_PKI/kubelet-server-current.pem" || FIRST_PEM=unreadable
    cpr::report servingPem "$FIRST_PEM"
elif [ ! -e "$KUBELET_PKI/kubelet.crt" ]; then
    cpr::report servingPem missing
fi

wait "$job" || :

# Reports the kubelet's identity and certificates, and what could replace them.
report_credentials() {
    kubelet::read_identity
    cpr::report identity.accepted "$IDENTITY_ACCEPTED"
    cpr::report identity.detail "$IDENTITY_DETAIL"
    cpr::report identity.username "$IDENTITY_NAME"
    cpr::report identity.groups "$IDENTITY_GROUPS"
    kubelet::report_certificate
    kubelet::report_client_files
    if [ "$USES_CURRENT_CERT $IDENTITY_NAME" = "yes system:node:$NODE" ] && [ "$ADMIN_CERTS" = none ]; then
        platform::report_kubelet_issuer no
    else
        platform::report_kubelet_issuer yes
    fi
    if [ "$IDENTITY_NAME" = "system:node:$NODE" ]; then
        return 0
    fi
    kubelet::report_admin_kubeconfig localhost admin.0
    kubelet::report_admin_kubeconfig localhost-recovery admin.1
    kubelet::report_admin_kubeconfig lb-int admin.2
}

# Runs in the background if the API server has not responded yet, because retries may be slow.
report_credentials_in_background() {
    WORK_DIR=$WORK_DIR/credentials
    mkdir "$WORK_DIR"
    report_credentials
}

http::read_response who
job=''
if [ "$HTTP_STATUS" != 000 ]; then
    report_credentials
else
    report_credentials_in_background &
    job=$!
fi
kubelet::test_bootstrap
cpr::report accepted "$ACCEPTED"
cpr::report acceptedDetail "$ACCEPTED_DETAIL"
http::read_response api
# With --anonymous-auth=false, /readyz requires authentication, so use the kubelet's certificate if there is one.
if [[ $HTTP_STATUS = 40[13] ]] && [ -e "$KUBELET_CERT" ] && ! kubelet::file_may_be_admin "$KUBELET_CERT"; then
    http::queue api "$LOCAL_API_URL/readyz" insecure "cert = \"$KUBELET_CERT\"" "key = \"$KUBELET_CERT\""
    http::send api
fi
# Retry once to distinguish a hung kubelet from a busy one.
http::read_response kubelet
if [ "$CURL_EXIT_CODE" = 28 ] && [ "${5:-}" != was-hung ]; then
    http::send kubelet
fi

if [ -n "$job" ]; then
    wait "$job" || cpr::fail 'could not inspect the kubelet credentials'
    cat "$WORK_DIR/credentials/values" >>"$WORK_DIR/values"
fi
wait
report_health api etcd metrics kubelet
member::report_responses
http::read_response members
if [[ $HTTP_BODY == *peerURLs* && $HTTP_BODY != *peerURLs*peerURLs* ]] && etcd::leads_empty_cluster; then
    cpr::report member.empty yes
fi
# Reported only if the query succeeded: "no sandbox" is a finding, but a failed query is not.
if [ -s "$WORK_DIR/pods" ]; then
    cpr::report_file pods "$WORK_DIR/pods"
elif [ -e "$WORK_DIR/pods.failed" ]; then
    cpr::report_file podsFailed "$WORK_DIR/pods.failed"
fi

# Reports the unit that keeps the kubelet or the container runtime from starting, if there is one.
report_blocker() {
    local runtime
    if [[ $KUBELET_PROPERTIES != *SubState=running* ]] && dependencies::report kubelet.service; then
        return 0
    fi
    if [ -e "$WORK_DIR/pods.failed" ] && runtime=$(node::runtime_unit); then
        dependencies::report "$runtime.service" || :
    fi
}

report_blocker
cpr::finish ok
