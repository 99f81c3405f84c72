# Stops etcd on this master, and moves its manifest and data into the run's quarantine.
# uses: systemd etcd-member

# The member's database and WAL.
MEMBER_DIR=$ETCD_DATA_DIR/member
# The manifest to restore: the copy in the quarantine, unless a script selects another.
declare SAVED_MANIFEST
# Whether a failure must restore the manifest, and whether etcd::restart_kubelet_unless_started restarted the kubelet.
MANIFEST_REMOVED=no
KUBELET_RESTARTED=no
# OpenShift's cluster-restore.sh refuses or deletes anything else in /var/lib/etcd, so the quarantine is a sibling
# directory. It goes inside only on a separate file system, because data is renamed and never copied.
QUARANTINE_DIR=$ETCD_DATA_DIR-quarantine-$CPR_RUN
if [ ! -d "$QUARANTINE_DIR" ] && { [ -d "$ETCD_DATA_DIR/quarantine-$CPR_RUN" ] || etcd::data_is_own_mount; }; then
    QUARANTINE_DIR=$ETCD_DATA_DIR/quarantine-$CPR_RUN
fi
SAVED_MANIFEST=$QUARANTINE_DIR/${ETCD_MANIFEST##*/}

# Every script that moves etcd's data or installs its manifest takes the lock this way.
etcd::lock_data() {
    cpr::lock
    etcd::require_known_layout
    if etcd::has_separate_wal; then
        cpr::refuse "etcd keeps its WAL in ${ETCD_WAL_DIR#"$ROOT"}, which cpr neither quarantines nor restores"
    fi
}

# Copies the manifest to quarantine before removing it, so at least one copy always exists.
etcd::remove_manifest() {
    platform::adopt_etcd_manifest
    # A killed attempt may have removed it already. Any later failure must still restore it.
    if [ ! -e "$ETCD_MANIFEST" ]; then
        [ -e "$SAVED_MANIFEST" ] || cpr::refuse "${ETCD_MANIFEST#"$ROOT"} does not exist, so it cannot be quarantined"
        MANIFEST_REMOVED=yes
        return 0
    fi
    if [ -e "$SAVED_MANIFEST" ] && ! cmp -s "$SAVED_MANIFEST" "$ETCD_MANIFEST"; then
        # The operator has since written a new manifest, which is the one to restore.
        mv -nT "$SAVED_MANIFEST" "$SAVED_MANIFEST.$(date +%Y%m%dT%H%M%SZ).$CPR_NONCE"
    fi
    if [ ! -e "$SAVED_MANIFEST" ]; then
        rm -f "$QUARANTINE_DIR"/.manifest.*
        cp -p "$ETCD_MANIFEST" "$QUARANTINE_DIR/.manifest.$CPR_NONCE"
        sync "$QUARANTINE_DIR/.manifest.$CPR_NONCE"
        mv -nT "$QUARANTINE_DIR/.manifest.$CPR_NONCE" "$SAVED_MANIFEST"
        sync "$QUARANTINE_DIR"
    fi
    cmp -s "$SAVED_MANIFEST" "$ETCD_MANIFEST" ||
        cpr::fail "the copy of ${ETCD_MANIFEST#"$ROOT"} does not match the original"
    platform::remember_etcd_manifest
    MANIFEST_REMOVED=yes
    rm -f "$ETCD_MANIFEST"
    sync "$MANIFEST_DIR"
    cpr::log "moved ${ETCD_MANIFEST#"$ROOT"} to ${SAVED_MANIFEST#"$ROOT"}"
}

# Installs SAVED_MANIFEST.
# Keeps a manifest that was written in the meantime. The kubelet ignores dotfiles. Returns 1 on error instead of
# exiting, because the failure handler also calls it.
etcd::install_manifest() {
    local new=$MANIFEST_DIR/.${ETCD_MANIFEST##*/}.cpr-$CPR_RUN
    rm -f "$new" || return 1
    if [ -e "$ETCD_MANIFEST" ]; then
        return 0
    fi
    cp -p "$SAVED_MANIFEST" "$new" || return 1
    if command -v restorecon >/dev/null; then
        restorecon "$new" || :
    fi
    sync "$new" || return 1
    if ! ln -T "$new" "$ETCD_MANIFEST" 2>/dev/null && [ ! -e "$ETCD_MANIFEST" ]; then
        return 1
    fi
    rm -f "$new" || :
    sync "$MANIFEST_DIR" || :
    platform::forget_etcd_manifest
    cpr::log "restored ${ETCD_MANIFEST#"$ROOT"}"
}

# Like etcd::install_manifest, but does nothing if etcd must stay stopped.
etcd::install_manifest_if_safe() {
    platform::etcd_must_stay_stopped || etcd::install_manifest
}

# Installs SAVED_MANIFEST if it exists and etcd may start. Exits on an error.
etcd::restore_manifest() {
    [ -e "$SAVED_MANIFEST" ] || return 0
    etcd::install_manifest_if_safe || cpr::fail "${ETCD_MANIFEST#"$ROOT"} could not be restored"
    MANIFEST_REMOVED=no
}

# Any failure restores the manifest, so that etcd does not stay stopped until a person notices.
cpr::before_failure() {
    [ "$MANIFEST_REMOVED" = yes ] || return 0
    MANIFEST_REMOVED=no
    if platform::etcd_must_stay_stopped; then
        FAILURE_SUFFIX='; etcd stays stopped, because it has no data'
    elif etcd::install_manifest_if_safe; then
        FAILURE_SUFFIX='; the etcd manifest is back in place'
    else
        FAILURE_SUFFIX="; THE ETCD MANIFEST IS NOT IN PLACE and could not be restored: it is saved at ${SAVED_MANIFEST#"$ROOT"}"
    fi
}

# If ss fails, etcd counts as listening.
etcd::is_listening() {
    [ -n "$(ss -Hltn "sport = :$ETCD_PEER_PORT" || echo unknown)" ]
}

# Removes a stopped pod. The caller checks that it is gone.
# containerd can keep the task of a container that it reports as exited, and then never removes the pod.
# Arguments: ID
etcd::remove_pod() {
    local error
    if error=$(container::crictl 30 rmp "$1" 2>&1); then
        return 0
    fi
    if [[ $error =~ "cannot delete running task "([0-9a-f]{64}) ]]; then
        timeout 20 ctr --namespace k8s.io tasks delete --force "${BASH_REMATCH[1]}" || :
    fi
    echo "$error" >&2
}

# Stops a pod's containers: etcd gracefully, and then the others at once.
# CRI-O would otherwise wait for the whole request timeout, because OpenShift's etcdctl container ignores SIGTERM.
# Arguments: POD_ID
etcd::stop_containers() {
    local id seconds
    while read -r seconds id; do
        container::crictl $((seconds + 10)) stop --timeout "$seconds" "$id" || :
    done < <(container::list 8 containers 'map(select(.podSandboxId == $pod and .state == "CONTAINER_RUNNING"))
        | sort_by(.metadata.name != "etcd")[] | "\(if .metadata.name == "etcd" then 30 else 0 end) \(.id)"' \
        --arg pod "$1" || :)
}

# Stops and removes a pod, or exits.
# Call this once the manifest is gone. A kubelet that started without the API does not stop static pods, so the pod is
# removed here. It must stay gone for five seconds, because a kubelet that has not noticed yet recreates it.
# NAME omits `etcd-`. CHECKS is how often the pod must be absent, half a second apart.
# Arguments: NAME [CHECKS]
etcd::stop_pod() {
    local pods pod quiet=0 deadline=$((SECONDS + 150 * TIMEOUT_FACTOR))
    while [ "$SECONDS" -lt "$deadline" ]; do
        if pods=$(container::list 8 pods \
            '.[] | select(.metadata.namespace == $namespace and .metadata.name == $pod) | .id' \
            --arg namespace "$ETCD_NAMESPACE" --arg pod "etcd-$1") && [ -z "$pods" ]; then
            quiet=$((quiet + 1))
        else
            quiet=0
        fi
        [ "$quiet" -lt "${2:-10}" ] || return 0
        for pod in $pods; do
            etcd::stop_containers "$pod"
            if container::crictl 45 stopp "$pod"; then
                etcd::remove_pod "$pod"
            fi
        done >/dev/null
        sleep 0.5
    done 2>"$WORK_DIR/stopping"
    cpr::fail "the pod etcd-$1 did not stop: $(cpr::last_error "$WORK_DIR/stopping")"
}

# Succeeds if the kubelet has a client certificate that has not expired.
kubelet::has_valid_certificate() {
    platform::print_kubelet_certificate 2>/dev/null | openssl x509 -noout -checkend 0 >/dev/null 2>&1
}

# Removes the manifest and the pod. Exits unless etcd is then stopped.
etcd::stop() {
    mkdir -p "$QUARANTINE_DIR"
    if [ -e "$ETCD_MANIFEST" ]; then
        etcd::remove_manifest
    fi
    if platform::replace_kubelet; then
        etcd::stop_pod "$NODE" 2
    else
        etcd::stop_pod "$NODE"
    fi
    if [ -e "$ETCD_MANIFEST" ]; then
        cpr::abort unknown "${ETCD_MANIFEST#"$ROOT"} was recreated in the meantime: no data was moved"
    fi
    if etcd::is_listening; then
        cpr::refuse "an etcd process outside the pod is listening on port $ETCD_PEER_PORT: stop it"
    fi
}

# Kills the local API server. The kubelet starts a new one.
# For an API server that has had no etcd, so no load balancer uses it. Its graceful shutdown waits a minute for watches.
etcd::stop_api_server() {
    local id
    container::list 8 containers \
        '.[] | select(.labels["io.kubernetes.pod.name"] == $pod and .state == "CONTAINER_RUNNING") | .id' \
        --arg pod "kube-apiserver-$NODE" >"$WORK_DIR/running" || container::abort_unresponsive
    while read -r id; do
        container::crictl 30 stop --timeout 0 "$id" >/dev/null || container::abort_unresponsive
    done <"$WORK_DIR/running"
}

# Waits for the pod etcd-NAME, and restarts the kubelet if it does not appear.
# A kubelet that waits for the API before it starts a static pod no longer does so after a restart.
# Arguments: SECONDS [NAME]
etcd::restart_kubelet_unless_started() {
    local tries
    for ((tries = 2 * $1; ; tries--)); do
        if [ -n "$(etcd::list_containers "${2:-$NODE}" || :)" ]; then
            return 0
        fi
        [ "$tries" -gt 0 ] || break
        sleep 0.5
    done
    platform::prepare_kubelet_restart
    systemd::restart kubelet
    KUBELET_RESTARTED=yes
    cpr::log 'restarted the kubelet, which did not start the etcd pod'
}

# Refuses unless one rename moves all the data.
etcd::require_movable_data() {
    if mountpoint -q "$MEMBER_DIR"; then
        cpr::refuse "${MEMBER_DIR#"$ROOT"} is a separate file system and cannot be moved"
    fi
    if [ -L "$MEMBER_DIR" ]; then
        cpr::refuse "${MEMBER_DIR#"$ROOT"} is a symlink: its target will not be moved"
    fi
}
