# restart-control-plane.sh NODE OTHERS [CONTAINER...]: stops the components and these other containers, if they were
# running before the renewal, and waits until the kubelet has replaced them with healthy ones. OTHERS is `well`, or why
# this master must keep serving. Returns `waiting` after about 20 seconds; the next call continues.
# uses: renewal

NODE=$1
others=$2
containers=("${@:3}")
cpr::expect_node "$NODE"
cpr::lock
[ -e "$RUN_DIR/installed" ] || cpr::refuse 'this run has not renewed the certificates on this node'
etcd::refuse_empty_start
pki::find_certificates
DEADLINE=$((SECONDS + 20 * TIMEOUT_FACTOR))
STOPPED=()

# Reports the result and exits. The argument is empty when the restart is complete.
# Arguments: WAITING_FOR
finish() {
    cpr::report stopped "${STOPPED[*]}"
    cpr::report waiting "$1"
    cpr::finish ok
}

# Clears the kubelet's back-off, and prints the container's last error.
# Arguments: COMPONENT|CONTAINER
skip_back_off() {
    case $1 in
    */*) container::clear_back_off "${1%%/*}/${1##*/}" ;;
    *) container::clear_back_off "kube-system/$1" ;;
    esac
}

# Stops a container if it has run since before the renewal.
# Arguments: COMPONENT SECONDS
stop_outdated() {
    renewal::needs_restart "$1" || return 0
    # Nothing else would start the container again.
    renewal::is_healthy kubelet || finish "the kubelet is not healthy: $UNHEALTHY_REASON"
    container::crictl $(($2 + 10)) stop --timeout "$2" "${RUNNING_CONTAINERS[$1]}" >/dev/null ||
        container::abort_unresponsive
    # The kubelet delays the replacement of a container that ran for less than ten minutes.
    if [ "${STARTED_RECENTLY[$1]}" != false ] && ! skip_back_off "$1" >/dev/null; then
        container::abort_unresponsive
    fi
    STOPPED+=("$1")
    cpr::log "stopped $1, so that it restarts with the new certificates"
}

# A container that failed with the old certificates is in back-off for up to five minutes.
declare -A LAST_FAILURE=()

# Waits until each is healthy, or ends the script at DEADLINE.
# Arguments: COMPONENT...
await_healthy() {
    local component since=$SECONDS
    for component; do
        [[ $component == */* || -f $MANIFEST_DIR/$component.yaml ]] || continue
        until renewal::is_healthy "$component"; do
            if [ -z "${LAST_FAILURE[$component]+set}" ] && ((SECONDS - since >= 3)); then
                LAST_FAILURE[$component]=$(skip_back_off "$component") || container::abort_unresponsive
            fi
            if [ "$SECONDS" -ge "$DEADLINE" ]; then
                finish "$component is not healthy: $UNHEALTHY_REASON${LAST_FAILURE[$component]:+; it last logged: ${LAST_FAILURE[$component]}}"
            fi
            sleep 0.3
        done
    done
}

renewal::list_running || container::abort_unresponsive
for component in "${STATIC_PODS[@]}"; do
    if renewal::needs_restart "$component" && [ ! -f "$MANIFEST_DIR/$component.yaml" ]; then
        cpr::refuse "$component is running, but ${MANIFEST_DIR#"$ROOT"}/$component.yaml does not exist"
    fi
done
for component in kube-apiserver etcd "${containers[@]}"; do
    if [ "$others" != well ] && renewal::needs_restart "$component"; then
        finish "$others"
    fi
done
# The API server uses only the local etcd member, so it stops first. Open watches would delay its exit for a minute.
stop_outdated kube-apiserver 2
stop_outdated etcd 15
await_healthy etcd kube-apiserver
# The others exit at startup without an API server.
renewal::list_running || container::abort_unresponsive
for container in "${containers[@]}"; do
    stop_outdated "$container" 10
done
stop_outdated kube-controller-manager 10
stop_outdated kube-scheduler 10
await_healthy kube-controller-manager kube-scheduler "${containers[@]}"
finish ''
