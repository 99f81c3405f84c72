# The platform functions for kubeadm that backups and restores use. platform.sh describes them.

# --- etcd's tools ---

kubeadm::find_etcd_tools() {
    local image pod
    ETCD_CONTAINER=$(etcd::list_containers "$NODE" | etcd::choose_container) || :
    if [ -n "$ETCD_CONTAINER" ] && etcd_tools::link "$ETCD_CONTAINER"; then
        return 0
    fi
    image=${ETCD_POD[image]:-}
    [ -n "$image" ] || cpr::fail 'the etcd manifest names no image'
    # The image has no `sleep`, so etcdctl waits for a socket that does not exist.
    pod=$(jq -n --arg image "$image" --arg namespace "$ETCD_NAMESPACE" '{apiVersion: "v1", kind: "Pod",
        metadata: {name: "etcd-tools", namespace: $namespace},
        spec: {hostNetwork: true, terminationGracePeriodSeconds: 1,
            containers: [{name: "etcdctl", image: $image, imagePullPolicy: "IfNotPresent",
            command: ["etcdctl", "--endpoints=unix://none:0", "--dial-timeout=1h", "--command-timeout=1h",
                "alarm", "list"]}]}}')
    etcd_tools::start_pod <<<"$pod"
    etcd_tools::link "$ETCD_CONTAINER" || cpr::fail "could not run etcd and etcdctl from $image: $(cpr::last_error)"
}

# The kubelet first tries to create a mirror pod, at an API server that has no etcd.
kubeadm::ensure_tools_pod_starts() {
    etcd::restart_kubelet_unless_started 3 "tools-$NODE"
}

kubeadm::use_running_etcd_tools() {
    if etcd_unit::is_used; then
        etcd_unit::link_tools "$TOOLS_DIR"
    else
        etcd_tools::link "$ETCD_CONTAINER"
    fi
}

# Many etcd 3.5 images have no etcdutl, but their etcdctl can restore. etcdctl 3.6 only prints its help, and succeeds.
kubeadm::find_restore_tool() {
    for RESTORE_TOOL in etcdutl etcdctl; do
        if [[ $(platform::run_etcd_tool 30 "$RESTORE_TOOL" snapshot restore --help || :) == *--bump-revision* ]]; then
            return 0
        fi
    done
    cpr::refuse "the image ${ETCD_POD[image]:-} has no etcdutl or etcdctl that can restore with --bump-revision. Set an etcd image of the same minor version that has one in ${ETCD_MANIFEST#"$ROOT"}"
}

# Arguments: PATH
kubeadm::path_for_etcd_tools() {
    echo "$1"
}

# The node's own etcdutl may be of any version.
# Arguments: SECONDS COMMAND...
kubeadm::run_etcd_tool() {
    if [ "$2" = etcdutl ] && [ ! -x "$TOOLS_DIR/etcdutl" ]; then
        return 127
    fi
    timeout "$1" env -i PATH="$TOOLS_DIR:$PATH" ETCDCTL_ENDPOINTS="$ETCD_URL" ETCDCTL_CACERT="$ETCD_CA" \
        ETCDCTL_CERT="$ETCD_CERT" ETCDCTL_KEY="$ETCD_KEY" "${@:2}" 3>&- 4>&-
}

# --- Backups and restores ---

kubeadm::find_backup_scratch() {
    SCRATCH_DIR=$ROOT/var/lib/cpr-backup
    SCRATCH_DIR_FOR_TOOLS=$ROOT/var/lib/cpr-backup
}

# /etc/kubernetes, the kubelet's configuration, and whatever the manifests reference elsewhere.
kubeadm::_list_resources() {
    local file name path
    for file in "$MANIFEST_DIR"/{etcd,kube-apiserver,kube-controller-manager,kube-scheduler}.yaml; do
        manifest::read "$file"
        for name in "${!POD_FLAGS[@]}"; do
            if ! [[ ${POD_FLAGS[$name]} == /* && $name != *log-path && $name != log-file ]]; then
                continue
            fi
            manifest::host_path path "${POD_FLAGS[$name]}"
            [ -f "$path" ] || continue
            # Nothing references the CA keys or the health check's certificate, but they are in kubeadm's
            # certificatesDir.
            case $path in
            */apiserver-kubelet-client.crt) echo "${path%/*}" ;;
            *) echo "$path" ;;
            esac
        done
    done
    if etcd_unit::is_used; then
        etcd_unit::list_files
    fi
    # Kubespray's kubelet reads another file, but a rebuilt master runs kubeadm's unit.
    ls -d "$ROOT"/etc/kubernetes/* "$ROOT${KUBELET_FLAGS[config]:-/var/lib/kubelet/config.yaml}" \
        "$ROOT"/var/lib/kubelet/{config.yaml,kubeadm-flags.env,instance-config.yaml} 2>/dev/null || :
}

# In sorted input, drops the paths that an earlier directory contains. kubeadm's upgrades keep copies of etcd in tmp.
kubeadm::_drop_nested_paths() {
    awk '$0 == "etc/kubernetes/tmp" { next } { for (kept in all) if (index($0, kept "/") == 1) next; all[$0]; print }'
}

# Arguments: FILE
kubeadm::archive_resources() {
    kubeadm::_list_resources | cut -c$((${#ROOT} + 2))- | sort -u | kubeadm::_drop_nested_paths >"$WORK_DIR/resources"
    backup::archive "$1" "$ROOT/" --dereference --hard-dereference
}

kubeadm::find_site_snapshots() {
    SITE_SNAPSHOTS=({"$ETCD_DATA_DIR","$ETCD_DATA_DIR"-backup*,"$ROOT"/{backup,opt/backup,var/backups,root}}/{,*/}*.db)
}

# Prints the API server's image.
kubeadm::_api_server_image() {
    manifest::read "$API_MANIFEST"
    echo "${POD_SETTINGS[image]:-}"
}

kubeadm::static_pod_images() {
    kubeadm::_api_server_image
    echo "${ETCD_POD[image]:-}"
}

# kubeadm records the version in a ConfigMap. An API server reads data of its own minor version and the one before.
# Arguments: DATABASE
kubeadm::compare_release() {
    local minors
    minors=$({ grep -zaoP '\nkind: ClusterConfiguration\nkubernetesVersion: v1\.\K\d+' "$1" || :; } | tr '\0' '\n' |
        sort -u)
    if [ -z "$minors" ] || [[ ! $(kubeadm::_api_server_image) =~ :v1\.([0-9]+)\. ]]; then
        echo unknown
    elif grep -qxE "${BASH_REMATCH[1]}|$((BASH_REMATCH[1] - 1))" <<<"$minors"; then
        echo same
    else
        echo other
    fi
}

kubeadm::find_etcd_quota() {
    ETCD_QUOTA_SETTING=--quota-backend-bytes
    ETCD_QUOTA=${ETCD_FLAGS["quota-backend-bytes"]:-0}
    # 0 is etcd's default, and a negative value disables the quota.
    case $ETCD_QUOTA in
    0) ETCD_QUOTA=2147483648 ;;
    *[!0-9]*) ETCD_QUOTA='' ;;
    esac
}

kubeadm::remember_pod_revisions() { :; }
