# For observe-host.sh: the settings that can explain why a program does not start. Unit files and the runtime's
# configuration may contain passwords, so only flag names and selected settings are reported.
# uses: host-logs containerd

# The files that a repair may change.
CONFIGURATION_FILES=()

# Succeeds if the units run, the probes passed and no container exited recently. Starts no process.
# Arguments: RUNTIME_PROPERTIES
configuration::is_working() {
    local result
    [[ $KUBELET_PROPERTIES == *SubState=running* && $1 == *SubState=running* ]] || return 1
    [ -s "$WORK_DIR/containers" ] || return 1
    file::read "$WORK_DIR/containers"
    [[ $FILE_TEXT != *'"exited":'* ]] || return 1
    while IFS= read -rd '' result; do
        if [[ $result =~ ^(readyz|controller|scheduler)\.code=[05] ]]; then
            return 1
        fi
    done <"$WORK_DIR/probes/values"
}

# Succeeds unless the kubelet has another name, or has recently failed to reach the API. The Node is no
# evidence, because it stays Ready while the controller manager is disconnected too. Starts no process.
configuration::is_registered() {
    local failure='(Failed to (ensure|update) lease|Unable to register node)[^'$'\n'']*(dial tcp|x509: )'
    [ "$ACTUAL_NODE_NAME" = "$NODE" ] || return 1
    file::read "$WORK_DIR/journal"
    [[ ! $FILE_TEXT =~ $failure ]]
}

# Reports all settings. One that cannot be read is left out.
# Arguments: RUNTIME_UNIT
configuration::report() {
    local template
    # cloud-init names the template from which it writes the file at every boot.
    template=$(exec grep -m1 -soE '/etc/cloud/templates/hosts[.a-z]*\.tmpl' "$ROOT/etc/hosts") || :
    CONFIGURATION_FILES=("$ROOT"/etc/{fstab,hosts,containerd/config.toml} ${template:+"$ROOT$template"}
        "$ROOT${KUBELET_FLAGS["root-dir"]:-/var/lib/kubelet}"/{{cpu,memory,pod_status}_manager,{allocated,actuated}_pods}_state)
    cpr::report config.nodeName "$ACTUAL_NODE_NAME"
    configuration::report_command links ip -o link show
    configuration::report_command addresses ip -o address show
    configuration::report_command listeners ss -Hltnp
    configuration::report_command swaps cat "$ROOT/proc/swaps"
    configuration::report_command runtimeUnit systemctl show "$1" -p LoadState,UnitFileState
    configuration::report_kubelet
    if [ "$1" = containerd ] && containerd::print_settings "$ROOT/etc/containerd/config.toml" >"$WORK_DIR/output"; then
        cpr::report_file config.containerd "$WORK_DIR/output"
    fi
    configuration::report_manifests
    configuration::report_hashes "${CONFIGURATION_FILES[@]}" "$MANIFEST_DIR"/*
}

# Reports the SHA-256 of each regular file, so that a plan applies only to the version that was seen.
# Arguments: PATH...
configuration::report_hashes() {
    local file files=() hashes=''
    for file; do
        if [ -L "$file" ]; then
            hashes+="link  $file"$'\n'
        elif [ -f "$file" ]; then
            files+=("$file")
        elif [ ! -e "$file" ]; then
            hashes+="missing  $file"$'\n'
        fi
    done
    hashes+=$(exec timeout $((2 * TIMEOUT_FACTOR)) sha256sum -- "${files[@]}") || :
    cpr::report config.hashes "${hashes//"  $ROOT"/  }"
}

# Reports a command's output if it succeeds.
# Arguments: KEY COMMAND...
configuration::report_command() {
    if timeout 2 "${@:2}" >"$WORK_DIR/output" 2>/dev/null; then
        cpr::report_file "config.$1" "$WORK_DIR/output"
    fi
}

# Reports the kubelet's unit, which file sets each flag, and which of its files are missing.
configuration::report_kubelet() {
    local words word files=() missing='' config=${KUBELET_FLAGS[config]:-}
    configuration::report_command kubeletUnit \
        systemctl show kubelet -p LoadState,UnitFileState,FragmentPath,DropInPaths,EnvironmentFiles
    read -rd '' -a words <"$WORK_DIR/output" || :
    for word in "${words[@]}"; do
        if [[ ${word#*=} == /* && -f $ROOT${word#*=} ]]; then
            files+=("$ROOT${word#*=}")
        fi
    done
    CONFIGURATION_FILES+=("${files[@]}" ${config:+"$ROOT$config"})
    configuration::report_command kubeletFlags awk -v root="$ROOT" '!/^[ \t]*[#;]/ {
        while (match($0, /(^|[ \t="\047])--[a-z][a-z0-9-]*/)) {
            flag = substr($0, RSTART, RLENGTH)
            $0 = substr($0, RSTART + RLENGTH)
            print substr(flag, index(flag, "--")), substr(FILENAME, length(root) + 1)
        } }' "${files[@]}"
    if [ -n "$config" ]; then
        cpr::report config.kubeletFile "$config"
        configuration::report_command kubeletSettings awk '/^(cgroupDriver|staticPodPath):/' "$ROOT$config"
    fi
    cpr::report config.nodeIp "${KUBELET_FLAGS["node-ip"]:-}"
    cpr::report config.cgroupDriverFlag "${KUBELET_FLAGS["cgroup-driver"]:-}"
    for word in "$KUBELET_KUBECONFIG" "$KUBELET_CERT" "$ETCD_DATA_DIR/member"; do
        if [ ! -e "$word" ]; then
            missing+=${word#"$ROOT"}$'\n'
        fi
    done
    cpr::report config.missingState "$missing"
}

# Reports each file that the kubelet reads as a manifest, and whether the paths in its flags exist on this node.
# The worker parses the files and does not pass them on.
configuration::report_manifests() {
    local file flag path absent number=0
    cpr::report config.manifestDirectory "${MANIFEST_DIR#"$ROOT"}"
    for file in "$MANIFEST_DIR"/*; do
        if [ ! -f "$file" ] || [ "$number" = 40 ]; then
            continue
        fi
        file::read "$file"
        cpr::report "config.manifest.$number" "${file#"$ROOT"}"
        cpr::report "config.manifest.$number.body" "${FILE_TEXT:0:65536}"
        manifest::read "$file"
        absent=''
        for flag in "${!POD_FLAGS[@]}"; do
            [[ ${POD_FLAGS[$flag]} == /* ]] || continue
            manifest::host_path path "${POD_FLAGS[$flag]}"
            if [ ! -e "$path" ]; then
                absent+=$flag$'\n'
            fi
        done
        if [ ${#POD_FLAGS[@]} != 0 ]; then
            cpr::report "config.manifest.$number.absent" "$absent"
        fi
        number=$((number + 1))
    done
}
