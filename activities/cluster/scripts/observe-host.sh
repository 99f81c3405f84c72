# observe-host.sh NODE [record|files]: reports this master's resources, units, static pod containers and recent errors,
# and probes its connections. Returns certificates, configuration and log lines, which the worker redacts, but no
# private key. Read-only, except that `record` updates the last known good configuration. `files` reports only the
# tracked files.
# uses: host-disks host-probes host-logs host-configuration kubeadm-pki host-changes record-update

NODE=$1
MODE=${2:-}

# Reports the node's clock.
# Arguments: KEY
report_time() {
    cpr::report "$1" "${EPOCHREALTIME:-$(date +%s.%6N)}"
}

report_time startedAt
cpr::expect_node "$NODE" or-renamed

# A stopped kubelet may not show its endpoint, and that is when the runtime's errors matter most.
runtime=$(node::runtime_unit || platform::guess_runtime_unit)
if [ "$MODE" = files ]; then
    comparison::report "$runtime"
    cpr::finish ok
fi

# Runs in the background, so that a hung container runtime delays nothing else.
host::read_containers &
probes::run_all &
probing=$!

cpr::report runtimeName "$runtime"
host::report_unit kubelet kubelet "$KUBELET_PROPERTIES"
properties=LoadState,ActiveState,SubState,Result,NRestarts,ExecMainStartTimestamp,InvocationID
runtime_properties=$(exec systemctl show "$runtime" -p "$properties" 2>/dev/null) || :
host::report_unit runtime "$runtime" "$runtime_properties"
if etcd_unit::is_used; then
    host::report_unit etcdUnit etcd "$(exec systemctl show etcd -p "$properties" 2>/dev/null)"
fi
host::recent_journal "$runtime" >"$WORK_DIR/journal"
cpr::report_file journal "$WORK_DIR/journal"
if [ -r "$ROOT/proc/meminfo" ]; then
    cpr::report_file memory "$ROOT/proc/meminfo"
fi
cpr::report ports "${ETCD_URL##*:} $ETCD_PEER_PORT ${LOCAL_API_URL##*:}"
cpr::report peerUrls "${ETCD_FLAGS["initial-advertise-peer-urls"]:-}"
cpr::report listening "$(exec ss -Hltn 2>/dev/null)"

disks::report

# Reports the public keys that verify service account tokens, or nothing if one of them is unknown.
# The flag is repeated during a rotation, and may name a private key.
report_service_account_keys() {
    local flag=$'--service-account-key-file=(/[^"\',[:space:]]+)(.*)' rest file keys=''
    manifest::read "$API_MANIFEST"
    [ -n "${POD_FLAGS["service-account-key-file"]:-}" ] || return 0
    file::read "$API_MANIFEST"
    rest=$FILE_TEXT
    while [[ $rest =~ $flag ]]; do
        rest=${BASH_REMATCH[2]}
        manifest::host_path file "${BASH_REMATCH[1]}"
        [ -f "$file" ] || return 0
        file::read "$file"
        [[ $FILE_TEXT == *'PUBLIC KEY-----'* && $FILE_TEXT != *'PRIVATE KEY'* ]] || return 0
        keys+=$FILE_TEXT$'\n'
    done
    cpr::report serviceAccountKeys "$keys"
}

report_service_account_keys
cpr::report_output certificates platform::print_certificates

wait "$probing" || cpr::fail 'could not probe the control plane'
cat "$WORK_DIR/probes/values" >>"$WORK_DIR/values"
# Read after the probes, so that the logs explain a probe that failed.
cpr::report_output logs host::container_errors
if [ -e "$WORK_DIR/unread-logs" ]; then
    cpr::report unreadLogs yes
fi
wait
host::report_containers
if [ "$MODE" = record ] && [ "$ACTUAL_NODE_NAME" = "$NODE" ]; then
    record::update "$runtime" "$runtime_properties"
fi
if [ -s "$STATE_DIR/record-error" ]; then
    cpr::report_file recordError "$STATE_DIR/record-error"
fi
if ! configuration::is_working "$runtime_properties" || ! configuration::is_registered; then
    configuration::report "$runtime"
    comparison::report "$runtime"
elif probes::requested_node && ! probes::is_node_ready; then
    comparison::report "$runtime"
fi
report_time endedAt
cpr::finish ok
