# Restarts programs after a change to their configuration. The verification step finds out whether they work.
# uses: systemd container

# Refuses if a working kubelet would start a second etcd cluster. Call before the first change.
restart::require_safe_etcd() {
    etcd::refuse_empty_start
    if [ "${ETCD_FLAGS["force-new-cluster"]:-false}" != false ]; then
        cpr::refuse "${ETCD_MANIFEST#"$ROOT"} has --force-new-cluster, so etcd would start without its other members"
    fi
}

# Refuses unless etcd would find its data with the restored manifest. The current one may be missing or invalid.
# Arguments: MANIFEST
restart::require_etcd_data() {
    local directory
    while read -r directory; do
        if compgen -G "$ROOT$directory/member/wal/*.wal" >/dev/null || compgen -G "$ROOT$directory/*.wal" >/dev/null; then
            return 0
        fi
    done < <(grep -oE '(path"?: *"?|-dir=)/[^", }]+' "$1" | sed 's|^[^/]*||')
    cpr::refuse "no volume of etcd's restored manifest has data, so the kubelet would start a new, empty etcd cluster"
}

# Restarts a unit with its current files.
# Arguments: UNIT
restart::unit() {
    systemctl daemon-reload
    systemctl reset-failed "$1" || :
    timeout 30 systemctl restart "$1" || :
}

# Replaces the pods of these components. Without an API server, only a new kubelet does that, and it has no back-off.
# Arguments: COMPONENT...
restart::pods() {
    local ids=() listed status=0
    systemctl stop kubelet
    listed=$(container::list 8 containers \
        '.[] | .metadata.name as $name | select($names | split(" ") | index($name))
        | select(.labels["io.kubernetes.pod.namespace"] | test("^(\($namespaces))$"))
        | select(.labels["io.kubernetes.pod.name"] | ltrimstr("openshift-") == "\($name)-\($node)") | .id' \
        --arg node "$ACTUAL_NODE_NAME" --arg names "$*" \
        --arg namespaces "$(platform::component_namespaces 'etcd|kube-.*')") || status=$?
    if [ -n "$listed" ]; then
        mapfile -t ids <<<"$listed"
        container::crictl 30 stop --timeout 2 "${ids[@]}" >/dev/null || status=$?
        # Otherwise their errors would be taken for those of the new containers.
        container::crictl 30 rm "${ids[@]}" >/dev/null 2>&1 || :
    fi
    restart::unit kubelet
    [ "$status" = 0 ] || container::abort_unresponsive
}

# Refuses if restarting the runtime would kill its containers.
restart::require_safe_runtime() {
    local unit
    unit=$(node::runtime_unit || platform::guess_runtime_unit)
    systemd::probe "$unit"
    systemd::require_state
    if [[ $unit == containerd && ${UNIT_STATE[SubState]} == running && ${UNIT_STATE[KillMode]} != process ]]; then
        cpr::refuse "$unit.service has KillMode=${UNIT_STATE[KillMode]}, so a restart would stop every container"
    fi
}

# Succeeds if the current kubelet process has rejected a static pod, which it does when it starts.
restart::has_rejected_pod() {
    local log
    systemd::probe kubelet
    [ -n "${UNIT_STATE[InvocationID]:-}" ] || return 1
    log=$(timeout 5 journalctl -q -o cat "_SYSTEMD_INVOCATION_ID=${UNIT_STATE[InvocationID]}" 2>/dev/null | head -n 2000) || :
    grep -qE "(Failed to admit pod|Pod admission denied).* pod=\"[^\"]*-$ACTUAL_NODE_NAME\"" <<<"$log"
}

# A new kubelet admits pods by the capacity that its predecessor wrote to the Node, and corrects the Node only
# afterwards. It never retries a static pod that it has rejected, and may even reject one that was running.
restart::if_pod_is_rejected() {
    local tries
    for ((tries = 0; tries < 10; tries++)); do
        sleep 1
        if restart::has_rejected_pod; then
            # This gives the kubelet time to correct the Node.
            sleep 2
            restart::unit kubelet
            return
        fi
    done
}

# Restarts these programs, and always the kubelet.
# Arguments: kubelet|runtime|COMPONENT...
restart::programs() {
    local lacked_capacity=no
    if restart::has_rejected_pod; then
        lacked_capacity=yes
    fi
    if [[ $* == *runtime* ]]; then
        restart::unit "$(node::runtime_unit || platform::guess_runtime_unit)"
    fi
    case $* in
    # A new kubelet would wait half a minute for an API server that listens but has no etcd.
    *etcd*) restart::pods "$@" kube-apiserver ;;
    *kube-*) restart::pods "$@" ;;
    *) restart::unit kubelet ;;
    esac
    if [ "$lacked_capacity" = yes ]; then
        restart::if_pod_is_rejected
    fi
}
