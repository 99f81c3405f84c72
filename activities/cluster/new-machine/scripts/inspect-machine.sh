# inspect-machine.sh MACHINE PULL_FOR PEER KUBEADM_CONFIG IMAGES PATHS PORTS: returns whether this machine can become a
# master. The last three have one item per line. Changes nothing, except that it pulls missing images if the machine is
# blank and kubeadm's version starts with PULL_FOR.
# uses: blank-machine ports container

blank::set_layout "$@"
shift 5
mapfile -t images <<<"$4"
mapfile -t paths <<<"$5"
mapfile -t ports <<<"$6"
# In the background, because an unused address only times out.
ports::probe_all "${ports[@]}" >"$WORK_DIR/ports" 3>&- 4>&- &
probes=$!

# Prints the programs that are not installed.
list_missing_programs() {
    local program
    for program in kubeadm kubelet kubectl crictl jq curl openssl tar; do
        command -v "$program" >/dev/null || echo "$program"
    done
}

# Prints "IMAGE: REASON" if the runtime does not have it.
# Arguments: IMAGE yes|no
check_image() {
    if container::crictl 10 inspecti -q "$1" &>/dev/null; then
        return 0
    elif [ "$2" = no ]; then
        echo "$1: not pulled yet"
    elif ! container::crictl 300 pull "$1" >/dev/null 2>"$WORK_DIR/pull.${1//\//_}"; then
        echo "$1: $(cpr::last_error "$WORK_DIR/pull.${1//\//_}")"
    fi
}

# Prints the image of the pod sandboxes, if the runtime is containerd. Version 2 has it only in its configuration.
print_pause_image() {
    if jq -er '.config.sandboxImage // empty' "$WORK_DIR/runtime"; then
        return 0
    elif jq -e .config.containerd "$WORK_DIR/runtime" >/dev/null; then
        containerd config dump | sed -En "s/^\s*sandbox = [\"'](.+)[\"']\$/\1/p" || :
    fi
}

# Prints the free bytes for a directory that may not exist yet.
# Arguments: DIRECTORY
free_bytes() {
    local path=$1
    while [ ! -e "$path/" ]; do
        path=${path%/*}
    done
    file::free_bytes "$path/"
}

node::read_kubelet_settings
state=$(blank::list_state)
missing=$(list_missing_programs)
version=$(platform::installer_version || :)
machine::read_id
cpr::report id "$MACHINE_ID"
cpr::report hostname "$ACTUAL_NODE_NAME"
cpr::report addresses "$(machine::addresses)"
cpr::report source "$(ip -o route get "$2" | sed -n 's/.* src \([^ ]*\).*/\1/p' || :)"
cpr::report state "$state"
cpr::report missingPrograms "$missing"
cpr::report kubeadm "$version"
cpr::report kubelet "$(kubelet --version || :)"
cpr::report cgroups "$(stat -fc %T "$ROOT/sys/fs/cgroup" || :)"
cpr::report swap "$(tail -n +2 "$ROOT/proc/swaps" || :)"
cpr::report free "$(free_bytes "$ETCD_DATA_DIR")"
cpr::report missingPaths "$(for path in "${paths[@]}"; do [ -e "$ROOT${path:-/}" ] || echo "$path"; done)"

if container::crictl 8 info >"$WORK_DIR/runtime"; then
    cpr::report runtime "$(container::crictl 8 version)"
    # Only these values, because the configuration may have registry passwords.
    cpr::report systemdCgroup "$(jq '.config.containerd | values | .runtimes[.defaultRuntimeName]
        | .options.SystemdCgroup // false' "$WORK_DIR/runtime" || :)"
    mapfile -t -O ${#images[@]} images < <(print_pause_image)
    pulls=no
    if [[ -z $state$missing && $version == "$1"* ]]; then
        pulls=yes
    fi
    cpr::report missingImages "$(for image in "${images[@]}"; do check_image "$image" $pulls & done | sort)"
else
    cpr::report runtimeError "$(cpr::last_error)"
fi

printf %s "$3" >"$WORK_DIR/kubeadm.yaml"
if ! timeout 30 kubeadm init phase preflight --config "$WORK_DIR/kubeadm.yaml" &>"$WORK_DIR/preflight"; then
    cpr::report preflight "$(grep -F '[ERROR ' "$WORK_DIR/preflight" ||
        grep -v 'stack trace' "$WORK_DIR/preflight" | cpr::last_error -)"
fi
wait "$probes"
cpr::report ports "$(<"$WORK_DIR/ports")"
cpr::report now "$(date +%s)"
cpr::finish ok
