# Shared by the scripts of ControlPlaneCertificates.
# uses: container kubeadm-pki

# The components of the control plane.
STATIC_PODS=(etcd kube-apiserver kube-controller-manager kube-scheduler)
# The output of renewal::find_files.
declare ROLE_FILES
# By component: the ID of its container, and whether that is less than ten minutes old.
declare -A RUNNING_CONTAINERS=()
declare -A STARTED_RECENTLY=()
# Why renewal::is_healthy failed.
declare UNHEALTHY_REASON
# A component is known by its name, and any other container as NAMESPACE/POD/CONTAINER.
CONTAINER_KEY_JQ='def key:
    "\(.labels["io.kubernetes.pod.namespace"])/\(.labels["io.kubernetes.pod.name"])/\(.metadata.name)" as $path
    | .metadata.name | if $path == "kube-system/\(.)-\($node)/\(.)"
        and (. == "etcd" or . == "kube-apiserver" or . == "kube-controller-manager" or . == "kube-scheduler")
        then . else $path end;'
# Not under /var/lib/kubelet-recovery, where an administrator's certificate would be reported as a kubelet's.
RENEWALS_DIR=$ROOT/var/lib/certificate-recovery
RUN_DIR=$RENEWALS_DIR/$CPR_RUN

# Sets ROLE_FILES to the files that the role's renewal replaces.
# Arguments: ROLE
renewal::find_files() {
    local file=${CERT_FILES[$1]:-}
    [ -n "$file" ] || cpr::refuse "the certificate $1 no longer exists on $NODE"
    ROLE_FILES=("$file")
    if [[ $file == *.crt ]]; then
        ROLE_FILES+=("${file%.crt}.key")
    fi
}

# Sets RUNNING_CONTAINERS and STARTED_RECENTLY, or fails.
renewal::list_running() {
    local list component id young
    list=$(container::list 8 containers "$CONTAINER_KEY_JQ"'.[] | select(.state == "CONTAINER_RUNNING")
        | "\(key) \(.id) \(now - (.createdAt | tonumber) / 1e9 < 600)"' --arg node "$NODE") || return
    RUNNING_CONTAINERS=()
    while read -r component id young; do
        if [ -n "$component" ]; then
            RUNNING_CONTAINERS[$component]=$id
            STARTED_RECENTLY[$component]=$young
        fi
    done <<<"$list"
}

# Prints "NAMESPACE/POD/CONTAINER ROLE" for each certificate that another static pod mounts, such as kube-vip. An exited
# container counts if it is its pod's newest: it has crashed, whereas an older one may be an init container.
renewal::print_mounted_certificates() {
    local sandboxes containers name id mounts mount role
    sandboxes=$(container::list 8 pods 'map(select(.annotations["kubernetes.io/config.source"] == "file") | .id)') ||
        return
    containers=$(container::list 8 containers "$CONTAINER_KEY_JQ"'map(select(.podSandboxId == $sandboxes[]))
        | group_by(.labels | [.["io.kubernetes.pod.namespace"], .["io.kubernetes.pod.name"]])[]
        | max_by(.createdAt | tonumber).id as $newest | .[] | select(.state == "CONTAINER_RUNNING" or .id == $newest)
        | "\(key) \(.id)"' --arg node "$NODE" --argjson sandboxes "$sandboxes") || return
    while read -r name id; do
        [[ $name == */* ]] || continue
        mounts=$(container::crictl 8 inspect "$id" | jq -nr 'input.status.mounts[].hostPath') || return
        while IFS= read -r mount; do
            for role in "${!CERT_FILES[@]}"; do
                if renewal::is_within_mount "${CERT_FILES[$role]}" "$ROOT$mount"; then
                    echo "$name $role"
                fi
            done
        done <<<"$mounts"
    done <<<"$containers"
}

# Succeeds if the mount is the file or one of its parents.
# A mount of the whole host does not count, because it says nothing about the use of a certificate.
# Arguments: FILE MOUNT
renewal::is_within_mount() {
    local path=$1
    while [[ $path == "$ROOT"/* ]]; do
        if [ "$path" -ef "$2" ]; then
            return 0
        fi
        path=${path%/*}
    done
    return 1
}

# Succeeds if the container has run since before the renewal.
# The renewal records which containers were running, so this depends on no clock.
# Arguments: COMPONENT
renewal::needs_restart() {
    local id
    while read -r id; do
        if [ -n "$id" ] && [ "$id" = "${RUNNING_CONTAINERS[$1]:-}" ]; then
            return 0
        fi
    done <"$RUN_DIR/installed"
    return 1
}

# Succeeds if it is healthy, and otherwise sets UNHEALTHY_REASON.
# Arguments: COMPONENT|CONTAINER|kubelet
renewal::is_healthy() {
    local url port status client=${CERT_FILES["apiserver-kubelet-client"]:-}
    case $1 in
    */*)
        UNHEALTHY_REASON='it is not running'
        renewal::list_running || container::abort_unresponsive
        [ -n "${RUNNING_CONTAINERS[$1]:-}" ]
        return
        ;;
    etcd) url=$ETCD_READYZ_URL ;;
    kube-apiserver) url=$LOCAL_API_URL/readyz ;;
    kube-controller-manager)
        manifest::component_url url "$1" 10257
        url+=/healthz
        ;;
    kube-scheduler)
        manifest::component_url url "$1" 10259
        url+=/healthz
        ;;
    kubelet)
        port=$(sed -n 's/^healthzPort: *//p' "$ROOT${KUBELET_FLAGS[config]:-/var/lib/kubelet/config.yaml}" \
            2>/dev/null || :)
        port=${KUBELET_FLAGS["healthz-port"]:-${port:-10248}}
        url=http://127.0.0.1:$port/healthz
        if [ "$port" = 0 ]; then
            UNHEALTHY_REASON='kubelet.service is not active'
            systemctl is-active --quiet kubelet
            return
        fi
        ;;
    esac
    status=$(renewal::http_status "$url")
    # With --anonymous-auth=false, /readyz requires authentication.
    if [[ $1 = kube-apiserver && $status = 40[13] && -n $client ]]; then
        status=$(renewal::http_status "$url" --cert "$client" --key "${client%.crt}.key")
    fi
    case $status in
    200) return 0 ;;
    000) UNHEALTHY_REASON="$url does not respond" ;;
    *) UNHEALTHY_REASON="$url returns HTTP $status" ;;
    esac
    return 1
}

# Prints the HTTP status, or 000.
# Arguments: URL [CURL_ARGUMENT...]
renewal::http_status() {
    curl -q -gsk --noproxy '*' -m 3 -o /dev/null -w '%{http_code}' "$@" || :
}
