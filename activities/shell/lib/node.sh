# Identifies the node, and reads its kubelet's flags.

# The name of the node that the script is meant for.
declare NODE
# The name that the kubelet on this machine uses.
declare ACTUAL_NODE_NAME
# The kubelet's flags, by name.
declare -A KUBELET_FLAGS=()
# The socket of the kubelet's container runtime, as the kubelet has it. Empty if unknown.
RUNTIME_ENDPOINT=''
# Exported for crictl.
declare CONTAINER_RUNTIME_ENDPOINT IMAGE_SERVICE_ENDPOINT
# The systemd properties of kubelet.service, as NAME=VALUE lines.
declare KUBELET_PROPERTIES

# Collects --name=value and --name value from a command line or an environment file. A later value replaces an earlier.
# Arguments: WORD...
node::parse_kubelet_flags() {
    local word pending=''
    for word; do
        word=${word//[\"\'\\]/}
        word=${word#KUBELET_*=}
        case $word in
        '') ;;
        --?*=*)
            pending=${word%%=*}
            KUBELET_FLAGS[${pending#--}]=${word#*=}
            pending=''
            ;;
        --?*) pending=${word#--} ;;
        *)
            if [ -n "$pending" ]; then
                KUBELET_FLAGS[$pending]=$word
            fi
            pending=''
            ;;
        esac
    done
}

# Sets ACTUAL_NODE_NAME, KUBELET_FLAGS, KUBELET_PROPERTIES and RUNTIME_ENDPOINT.
node::read_kubelet_settings() {
    local line word words file pid=0
    ACTUAL_NODE_NAME=''
    KUBELET_PROPERTIES=''
    while IFS= read -r line; do
        case $line in
        MainPID=*) pid=${line#*=} ;;
        # The environment may contain a proxy password, so it is not passed on.
        Environment=*)
            read -ra words <<<"${line#*=}"
            node::parse_kubelet_flags "${words[@]}"
            for word in "${words[@]}"; do
                case $word in
                KUBELET_NODE_NAME=*) ACTUAL_NODE_NAME=${word#*=} ;;
                esac
            done
            ;;
        *) KUBELET_PROPERTIES+=$line$'\n' ;;
        esac
    done < <(exec systemctl show kubelet \
        -p MainPID,Environment,LoadState,ActiveState,SubState,Result,NRestarts,ExecMainStartTimestamp,InvocationID \
        2>/dev/null)
    # The unit's environment files take precedence. OpenShift has the first on some clouds, Kubespray the last.
    for file in /etc/kubernetes/node.env /var/lib/kubelet/kubeadm-flags.env /etc/{default,sysconfig}/kubelet \
        /etc/kubernetes/kubelet.env; do
        [ -r "$ROOT$file" ] || continue
        while read -r line || [ -n "$line" ]; do
            case $line in
            KUBELET_NODE_NAME=*)
                ACTUAL_NODE_NAME=${line#*=}
                ACTUAL_NODE_NAME=${ACTUAL_NODE_NAME//[\"\']/}
                ;;
            KUBELET_*=* | --*)
                read -ra words <<<"$line"
                node::parse_kubelet_flags "${words[@]}"
                ;;
            esac
        done <"$ROOT$file"
    done
    if [ "$pid" != 0 ] && [ -r "$ROOT/proc/$pid/cmdline" ]; then
        words=()
        while IFS= read -rd '' word; do
            words+=("$word")
        done <"$ROOT/proc/$pid/cmdline"
        node::parse_kubelet_flags "${words[@]}"
    fi
    ACTUAL_NODE_NAME=${KUBELET_FLAGS["hostname-override"]:-$ACTUAL_NODE_NAME}
    if [ -z "$ACTUAL_NODE_NAME" ]; then
        read -r ACTUAL_NODE_NAME <"$ROOT/proc/sys/kernel/hostname"
    fi
    ACTUAL_NODE_NAME=${ACTUAL_NODE_NAME,,}
    node::_read_runtime_endpoint
}

# Refuses unless this machine is the named node. Sets the variables above.
# The inventory's address may now belong to another machine. Nothing is read or changed unless the node name matches.
# Only the diagnosis and the repair of a changed hostname accept a renamed machine.
# Arguments: NAME [or-renamed]
cpr::expect_node() {
    NODE=$1
    node::read_kubelet_settings
    if [ "${2:-}" = or-renamed ] && node::is_renamed; then
        return 0
    fi
    if [ "$ACTUAL_NODE_NAME" != "$1" ]; then
        cpr::abort precondition "the machine at this address is named '$ACTUAL_NODE_NAME', not '$1'" \
            WrongNodeName "$ACTUAL_NODE_NAME"
    fi
}

# Succeeds if only the hostname differs: the machine has the kubelet certificate and the etcd member of NODE, and also
# that member's address, which a copy of the machine lacks.
node::is_renamed() {
    local subject url='//\[?([0-9a-f.:]+)\]?:[0-9]+'
    [[ $ACTUAL_NODE_NAME != "$NODE" && -z ${KUBELET_FLAGS["hostname-override"]:-} ]] || return 1
    [[ ${ETCD_FLAGS[name]:-} == "$NODE" && ${ETCD_FLAGS["initial-advertise-peer-urls"]:-} =~ $url ]] || return 1
    [ -n "$(ip -o address show to "${BASH_REMATCH[1]}")" ] || return 1
    subject=$(platform::print_kubelet_certificate | openssl x509 -noout -subject -nameopt RFC2253) || return 1
    [[ $subject == *"CN=system:node:$NODE,O=system:nodes" ]]
}

# Sets RUNTIME_ENDPOINT, and makes crictl use it. Docker installs containerd too, which crictl would try first.
node::_read_runtime_endpoint() {
    local endpoint=${KUBELET_FLAGS["container-runtime-endpoint"]:-} file line
    local setting='^[[:space:]"]*containerRuntimeEndpoint"?:(.*)'
    for file in /var/lib/kubelet/instance-config.yaml "${KUBELET_FLAGS[config]:-/var/lib/kubelet/config.yaml}"; do
        if [ -n "$endpoint" ] || [ ! -r "$ROOT$file" ]; then
            continue
        fi
        while IFS= read -r line || [ -n "$line" ]; do
            if [[ $line =~ $setting ]]; then
                endpoint=${BASH_REMATCH[1]//[\"\', $'\r']/}
            fi
        done <"$ROOT$file"
    done
    RUNTIME_ENDPOINT=$endpoint
    # A wrong endpoint may be the fault, and must not hide the containers.
    if [ -S "$ROOT${endpoint#unix://}" ]; then
        export CONTAINER_RUNTIME_ENDPOINT=unix://${endpoint#unix://}
        export IMAGE_SERVICE_ENDPOINT=${KUBELET_FLAGS["image-service-endpoint"]:-$CONTAINER_RUNTIME_ENDPOINT}
    fi
}

# Prints the systemd unit of the container runtime; fails if it is unknown. Call after cpr::expect_node.
node::runtime_unit() {
    node::_read_runtime_endpoint
    case $RUNTIME_ENDPOINT in
    */crio.sock) echo crio ;;
    */containerd.sock) echo containerd ;;
    */cri-dockerd.sock) echo cri-docker ;;
    *) return 1 ;;
    esac
}
