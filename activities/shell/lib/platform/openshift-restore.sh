# The platform functions for OpenShift that backups and restores use. platform.sh describes them.

# --- etcd's tools ---

openshift::find_etcd_tools() {
    local pod
    ETCD_CONTAINER=$(etcd::list_containers "$NODE" | grep '^etcdctl' | etcd::choose_container) || :
    if [ -n "$ETCD_CONTAINER" ]; then
        return 0
    fi
    pod=$(jq '.metadata = {name: "etcd-tools", namespace: .metadata.namespace} | del(.spec.initContainers)
        | .spec.containers |= map(select(.name == "etcdctl"))' "$(restore::find_manifest)")
    etcd_tools::start_pod <<<"$pod"
}

openshift::ensure_tools_pod_starts() { :; }

openshift::use_running_etcd_tools() { :; }

openshift::find_restore_tool() {
    RESTORE_TOOL=etcdutl
}

# Arguments: PATH
openshift::path_for_etcd_tools() {
    echo "${1#"$ROOT"}"
}

# Arguments: SECONDS COMMAND...
openshift::run_etcd_tool() {
    platform::exec_in_etcd "$@"
}

# --- Backups and restores ---

# The container's /tmp, because cluster-restore.sh refuses foreign files in the data directory.
openshift::find_backup_scratch() {
    local pid
    if [ -z "$ETCD_CONTAINER" ]; then
        etcd::find_container "$NODE"
    fi
    pid=$(container::crictl 8 inspect "$ETCD_CONTAINER" | jq -ner 'input.info.pid | numbers') ||
        container::abort_unresponsive
    SCRATCH_DIR=$ROOT/proc/$pid/root/tmp/cpr-backup
    SCRATCH_DIR_FOR_TOOLS=/tmp/cpr-backup
}

# The same directories as OpenShift's cluster-backup.sh. The certificates are in etcd, and cluster-restore.sh would
# overwrite current ones with those in the archive.
openshift::_list_resources() {
    local name
    for name in kube-apiserver kube-controller-manager kube-scheduler etcd; do
        grep -oE "static-pod-resources/$name-pod-[0-9]+" "$MANIFEST_DIR/$name-pod.yaml" | sort -u | grep . || return
    done
}

# Arguments: FILE
openshift::archive_resources() {
    openshift::_list_resources >"$WORK_DIR/resources" ||
        cpr::abort unknown 'a static pod manifest is missing, or names no resource directory'
    backup::archive "$1" "$ROOT/etc/kubernetes"
}

openshift::find_site_snapshots() {
    SITE_SNAPSHOTS=()
}

openshift::static_pod_images() {
    { grep -ohE '[A-Za-z0-9./:_-]+@sha256:[0-9a-f]{64}' "$API_MANIFEST" "$(restore::find_manifest)" \
        2>/dev/null || :; } | sort -u
}

# A release is identified by its images, because no version on the node is reliable during an upgrade. Data from the
# same release references every image of these static pods. Data from another release has different digests for the same
# repository.
# Arguments: DATABASE
openshift::compare_release() {
    local image result=''
    for image in $(platform::static_pod_images); do
        if grep -qzaF "${image#*@}" "$1"; then
            result=${result:-same}
        elif grep -qzaF "${image%@*}@sha256:" "$1"; then
            echo other
            return
        else
            result=unknown
        fi
    done
    echo "${result:-unknown}"
}

openshift::find_etcd_quota() {
    ETCD_QUOTA_SETTING=ETCD_QUOTA_BACKEND_BYTES
    ETCD_QUOTA=$(jq -r --arg name "$ETCD_QUOTA_SETTING" \
        '.spec.containers[] | select(.name == "etcd") | .env[] | select(.name == $name) | .value' \
        "$(restore::find_manifest)" || :)
}

# Arguments: FILE
openshift::remember_pod_revisions() {
    restore::record pods "$(<"$1")"
}
