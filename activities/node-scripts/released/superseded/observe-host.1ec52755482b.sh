# observe-host.sh NODE [record|files]: reports this master's resources, units, static pod containers and recent errors,
# and probes its connections. Returns certificates, configuration and log lines, which the worker redacts, but no
# private key. Read-only, except that `record` updates the last known good configuration. `files` reports only the
# tracked files.
# uses: host-probes host-logs host-configuration kubeadm-pki host-changes record-update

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
host::list_containers &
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

# Reports the usage of each disk that the control plane writes to, and what fills a nearly full one.
report_file_systems() {
    local directories=() directory number=0 id size blocks free inodes free_inodes
    local -A searched=()
    local etcd_directories=("$ETCD_DATA_DIR")
    if etcd::has_separate_wal; then
        etcd_directories+=("$ETCD_WAL_DIR")
    fi
    for directory in "${etcd_directories[@]}" "$ROOT${KUBELET_FLAGS["root-dir"]:-/var/lib/kubelet}" \
        "$ROOT"/var/lib/{containers,containerd,docker} "$ROOT"/var/log{,/pods,/kube-apiserver} \
        "$ROOT/etc/kubernetes"; do
        if [ -d "$directory" ]; then
            directories+=("$directory")
        fi
    done
    while read -r id size blocks free inodes free_inodes directory; do
        cpr::report "disk.$number" "$id $((size * blocks)) $((size * free)) $inodes $free_inodes ${directory#"$ROOT"}"
        if [ ! -w "$directory" ]; then
            cpr::report "disk.$number.readOnly" yes
        fi
        if [ -z "${searched[$id]:-}" ]; then
            searched[$id]=yes
            if ((free * 10 < blocks && size * free < 2 ** 31)); then
                cpr::report "disk.$number.largest" "$(largest_files "$directory")"
            elif ((free_inodes * 30 < inodes)); then
                cpr::report "disk.$number.fullest" "$(fullest_directories "$directory")"
            fi
        fi
        number=$((number + 1))
    done < <(exec timeout 3 stat -fc '%i %S %b %a %c %d %n' -- "${directories[@]}")
    if [ "$number" != ${#directories[@]} ] || [ -n "$LAYOUT_ERROR" ]; then
        cpr::report unmeasuredDisk yes
    fi
}

# A large file system is only searched in part.
# Arguments: DIRECTORY EXPRESSION...
search_file_system() {
    timeout 2 find "$(stat -c %m -- "$1")" -xdev "${@:2}" 2>/dev/null || :
}

# Prints the three largest files on the file system.
# etcd's own files are left out, so that nobody deletes them.
# Arguments: DIRECTORY
largest_files() {
    search_file_system "$1" -type f -size +1024k -not -path '*/member/*' -not -name '*.wal' -printf '%s %p\n' |
        sort -rn | awk 'NR <= 3'
}

# Prints the three directories with the most entries on the file system.
# Arguments: DIRECTORY
fullest_directories() {
    search_file_system "$1" -printf '%h\n' | awk '{ n[$0]++ } END { for (d in n) print n[d], d }' | sort -rn |
        awk 'NR <= 3'
}

report_file_systems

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
