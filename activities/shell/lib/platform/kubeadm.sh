# The platform functions for kubeadm. platform.sh describes them. Those that start with _ are private.

# --- The node ---

kubeadm::list_manifests() {
    MANIFESTS_TO_PARSE=("$MANIFEST_DIR"/{etcd,kube-apiserver,kube-controller-manager,kube-scheduler}.yaml
        "$LAST_ETCD_MANIFEST")
}

kubeadm::find_layout() {
    local name KUBELET_PROPERTIES metrics file
    node::read_kubelet_settings
    KUBELET_PKI=$ROOT${KUBELET_FLAGS["cert-dir"]:-/var/lib/kubelet/pki}
    KUBELET_KUBECONFIG=$ROOT${KUBELET_FLAGS[kubeconfig]:-/etc/kubernetes/kubelet.conf}
    BOOTSTRAP_KUBECONFIG=$ROOT${KUBELET_FLAGS["bootstrap-kubeconfig"]:-/etc/kubernetes/bootstrap-kubelet.conf}
    ETCD_MANIFEST=$MANIFEST_DIR/etcd.yaml
    API_MANIFEST=$MANIFEST_DIR/kube-apiserver.yaml
    ETCD_NAMESPACE=kube-system
    if [ ! -e "$ETCD_MANIFEST" ] && [ ! -e "$LAST_ETCD_MANIFEST" ]; then
        etcd_unit::detect "${POD_FLAGS["etcd-servers"]:-}"
        if [[ ! ${POD_FLAGS["etcd-servers"]:-//localhost:} =~ //(127\.0\.0\.1|localhost|\[::1\]): ]]; then
            EXTERNAL_ETCD=${POD_FLAGS["etcd-servers"]}
        fi
    fi
    if [ -e "$ETCD_MANIFEST" ]; then
        file=$ETCD_MANIFEST
    else
        file=$LAST_ETCD_MANIFEST
    fi
    manifest::read "$file"
    if [ -n "${POD_SETTINGS[error]:-}" ]; then
        LAYOUT_ERROR="${file#"$ROOT"} ${POD_SETTINGS[error]}"
    fi
    for name in "${!POD_SETTINGS[@]}"; do
        ETCD_POD[$name]=${POD_SETTINGS[$name]}
    done
    for name in "${!POD_FLAGS[@]}"; do
        ETCD_FLAGS[$name]=${POD_FLAGS[$name]}
    done
    if etcd_unit::is_used; then
        etcd_unit::copy_flags
    fi
    ETCD_FLAGS["trusted-ca-file"]=${ETCD_FLAGS["trusted-ca-file"]:-/etc/kubernetes/pki/etcd/ca.crt}
    ETCD_FLAGS["listen-peer-urls"]=${ETCD_FLAGS["listen-peer-urls"]:-:2380}
    ETCD_FLAGS["peer-cert-file"]=${ETCD_FLAGS["peer-cert-file"]:-/etc/kubernetes/pki/etcd/peer.crt}
    ETCD_FLAGS["peer-key-file"]=${ETCD_FLAGS["peer-key-file"]:-/etc/kubernetes/pki/etcd/peer.key}
    ETCD_DATA_DIR_IN_POD=${ETCD_FLAGS["data-dir"]:-/var/lib/etcd}
    ETCD_DATA_DIR_IN_POD=${ETCD_DATA_DIR_IN_POD%/}
    ETCD_PEER_PORT=${ETCD_FLAGS["listen-peer-urls"]##*:}
    manifest::host_path ETCD_DATA_DIR "$ETCD_DATA_DIR_IN_POD"
    manifest::host_path ETCD_WAL_DIR "${ETCD_FLAGS["wal-dir"]:-$ETCD_DATA_DIR_IN_POD/member/wal}"
    manifest::host_path ETCD_CA "${ETCD_FLAGS["trusted-ca-file"]}"
    manifest::host_path ETCD_CERT "${ETCD_FLAGS["peer-cert-file"]}"
    manifest::host_path ETCD_KEY "${ETCD_FLAGS["peer-key-file"]}"
    manifest::local_url ETCD_URL "${ETCD_FLAGS["listen-client-urls"]:-https://127.0.0.1:2379}"
    manifest::local_url metrics "${ETCD_FLAGS["listen-metrics-urls"]:-http://127.0.0.1:2381}"
    # Equivalent to /readyz, which etcd has only since 3.5.11.
    ETCD_READYZ_URL="$metrics/health?exclude=NOSPACE"
    ETCD_HEALTH_URL=$metrics/health
    INSTALLER_KEYS=(/configmaps/kube-system/kubeadm-config /clusterrolebindings/kubeadm:)
}

kubeadm::require_api_manifest() {
    manifest::require "$API_MANIFEST"
}

kubeadm::report_installation() {
    local component value images='' errors='' file words
    if [ -n "$EXTERNAL_ETCD" ]; then
        cpr::report externalEtcd "$EXTERNAL_ETCD"
    fi
    for component in kube-apiserver kube-controller-manager kube-scheduler; do
        manifest::read "$MANIFEST_DIR/$component.yaml"
        if [ -n "${POD_SETTINGS[image]:-}" ]; then
            images+=${POD_SETTINGS[image]}$'\n'
        fi
    done
    cpr::report images "$images"
    # Scripts take their paths and ports from this manifest and etcd's.
    manifest::read "$API_MANIFEST"
    if [ -n "${POD_SETTINGS[error]:-}" ]; then
        errors="${API_MANIFEST#"$ROOT"} ${POD_SETTINGS[error]}"$'\n'
    fi
    cpr::report manifestErrors "$errors$LAYOUT_ERROR"
    # Every upgrade creates this directory before it changes anything.
    [ -d "$ROOT/etc/kubernetes/tmp" ] || return 0
    for file in "$ROOT"/proc/[0-9]*/comm; do
        read -r value 2>/dev/null <"$file" || continue
        [ "$value" = kubeadm ] || continue
        mapfile -d '' words 2>/dev/null <"${file%comm}cmdline" || continue
        if [[ " ${words[*]} " =~ \ upgrade\ (.*\ )?(apply|node)\  ]]; then
            cpr::report upgrading yes
            return
        fi
    done
}

# Docker installs containerd too.
kubeadm::guess_runtime_unit() {
    if command -v crio >/dev/null; then
        echo crio
    elif command -v cri-dockerd >/dev/null; then
        echo cri-docker
    else
        echo containerd
    fi
}

# Arguments: COMPONENTS
kubeadm::component_namespaces() {
    echo kube-system
}

# --- The kubelet ---

kubeadm::report_kubelet_layout() {
    local runtime
    cpr::report paths.kubeconfig "${KUBELET_KUBECONFIG#"$ROOT"}"
    cpr::report paths.bootstrap "${BOOTSTRAP_KUBECONFIG#"$ROOT"}"
    cpr::report paths.clientCertificate "${KUBELET_CERT#"$ROOT"}"
    if platform::etcd_would_start_empty; then
        cpr::report etcdWouldStartEmpty yes
    fi
    if runtime=$(node::runtime_unit); then
        cpr::report runtimeUnit "$runtime"
    elif [ -d "$ROOT/run/crio" ]; then
        cpr::report runtimeUnit crio
    else
        cpr::report runtimeUnit containerd
    fi
}

# Arguments: yes|no
kubeadm::report_kubelet_issuer() {
    issuer::report "$1"
}

# kubeadm keeps the CA keys and its admin kubeconfigs in /etc/kubernetes, so only the kubelet's files there count.
kubeadm::find_credential_paths() {
    local kubelet=$ROOT/var/lib/kubelet file
    CREDENTIAL_PATHS=("$kubelet")
    for file in "$KUBELET_KUBECONFIG" "$KUBELET_KUBECONFIG".cpr-* "$BOOTSTRAP_KUBECONFIG" "$KUBELET_PKI"; do
        if [ -e "$file" ] && [[ $file != "$kubelet"/* ]]; then
            CREDENTIAL_PATHS+=("$file")
        fi
    done
}

kubeadm::follow_embedded_certificate() {
    local CONTEXT
    if [ ! -e "$KUBELET_KUBECONFIG" ] || ! kubeconfig::read_simple "$KUBELET_KUBECONFIG" ||
        [ -z "${CONTEXT[FIELD_CERT_DATA]}" ]; then
        return 0
    fi
    { base64 -d <<<"${CONTEXT[FIELD_CERT_DATA]}" && echo &&
        base64 -d <<<"$CONTEXT_KEY_DATA"; } >"$WORK_DIR/embedded-pair" 2>/dev/null || :
    KUBELET_CERT=$WORK_DIR/embedded-current
    ln -sf embedded-pair "$KUBELET_CERT"
}

kubeadm::print_kubelet_certificate() {
    if grep -qs client-certificate-data "$KUBELET_KUBECONFIG"; then
        awk '$1 == "client-certificate-data:" { print $2 }' "$KUBELET_KUBECONFIG" | base64 -d
    else
        cat "$KUBELET_CERT"
    fi
}

# The kubelet starts that API server itself, so after a reboot there is nothing to query.
# Arguments: PEM
kubeadm::own_api_would_accept() {
    local OWN_API_URL OWN_API_CLIENT_CA exit_code=0
    kubeconfig::find_own_server
    [ "$API_URL" = "$OWN_API_URL" ] || return 1
    curl -q -gsk --noproxy '*' -m 3 -o /dev/null "$OWN_API_URL/livez" || exit_code=$?
    [ "$exit_code" = 7 ] &&
        openssl verify -partial_chain -purpose sslclient -CAfile "$OWN_API_CLIENT_CA" "$1" >/dev/null 2>&1
}

# A kubeadm node needs none once it has a certificate.
kubeadm::needs_bootstrap_kubeconfig() { return 1; }

# --- The API server and certificates ---

# admin.conf names the load balancer, and kubeadm's serving certificate does not cover localhost.
# Arguments: [KUBECTL_FLAG...]
kubeadm::find_admin_access() {
    ADMIN_KUBECONFIG=$ROOT/etc/kubernetes/admin.conf
    ADMIN_FLAGS=("--server=$LOCAL_API_URL" --tls-server-name=kubernetes.default.svc)
}

kubeadm::audit_logs() {
    api_server::file_of_flag audit-log-path
}

kubeadm::encryption_configs() {
    api_server::file_of_flag encryption-provider-config
}

kubeadm::print_certificates() {
    pki::print_all
}

kubeadm::report_installer() {
    if command -v kubeadm >/dev/null; then
        cpr::report kubeadm "$(timeout 10 kubeadm version -o short 2>/dev/null || :)"
    fi
}

kubeadm::installer_version() {
    kubeadm version -o short
}

# Arguments: DIRECTORY
kubeadm::renew_certificates() {
    timeout 150 kubeadm certs renew all --rootfs "$1" --config /kubeadm.yaml
}

# --- Observing etcd ---

kubeadm::find_etcd_gateway() {
    manifest::local_url ETCD_GATEWAY "${ETCD_FLAGS["listen-client-http-urls"]:-$ETCD_URL}"
}

# Arguments: SECONDS COMMAND...
kubeadm::exec_in_etcd() {
    local connection=()
    if [ "$2" = etcdctl ]; then
        connection=("--endpoints=${ETCD_ENDPOINTS:-$ETCD_URL}" "--cacert=${ETCD_FLAGS["trusted-ca-file"]}"
            "--cert=${ETCD_FLAGS["peer-cert-file"]}" "--key=${ETCD_FLAGS["peer-key-file"]}")
    fi
    if etcd_unit::is_used; then
        etcd_unit::run "$1" "$2" "${connection[@]}" "${@:3}"
    else
        container::exec_without_shell "$ETCD_CONTAINER" "$1" "$2" "${connection[@]}" "${@:3}"
    fi
}

# Succeeds if systemd is about to restart a kubelet that ran for over a minute, which is long enough to start etcd.
# While its own API server is down, a new kubelet exits every 100 s, because it cannot register its CSINode.
kubeadm::_kubelet_will_return() {
    timeout 5 systemctl show kubelet -p SubState,ExecMainStartTimestampMonotonic,ExecMainExitTimestampMonotonic |
        awk -F= '{ unit[$1] = $2 }
            END {
                ran = unit["ExecMainExitTimestampMonotonic"] - unit["ExecMainStartTimestampMonotonic"]
                exit !(unit["SubState"] == "auto-restart" && ran > 60000000)
            }'
}

# No operator reports on this member, and its pod status in the API is outdated while the member is down.
kubeadm::report_etcd_pod() {
    local as_kubelet=() address=${ETCD_FLAGS["listen-peer-urls"]%%,*}
    if [ -n "${ETCD_POD[joinTemplate]:-}" ] && [ -n "${ETCD_FLAGS[name]:-}" ]; then
        cpr::report peerUrl "${ETCD_FLAGS["initial-advertise-peer-urls"]:-}"
    fi
    if [ ! -e "$ETCD_MANIFEST" ] && [ -e "$LAST_ETCD_MANIFEST" ]; then
        cpr::report manifest.quarantined yes
    fi
    address=${address#*//}
    address=${address%:*}
    address=${address//[][]/}
    case $address in
    '' | 0.0.0.0 | ::) ;;
    *)
        if [ -z "$(ip -o address show to "$address" || echo unknown)" ]; then
            cpr::report missingAddress "$address"
        fi
        ;;
    esac
    if curl -q -s --noproxy '*' -m 5 -o /dev/null http://127.0.0.1:10248/healthz || kubeadm::_kubelet_will_return; then
        cpr::report kubelet responds
    else
        cpr::report kubelet down
    fi
    # With --anonymous-auth=false, /readyz needs a credential.
    if [ -e "$KUBELET_CERT" ]; then
        as_kubelet=(--cert "$KUBELET_CERT" --key "$KUBELET_CERT")
    fi
    # Without its etcd, the API server only makes the probe time out.
    if grep -q $'^etcd\tCONTAINER_RUNNING\t' "$WORK_DIR/containers" &&
        curl -q -gskf --noproxy '*' -m 2 -o /dev/null "${as_kubelet[@]}" "$LOCAL_API_URL/readyz"; then
        cpr::report apiServer ready
    fi
    etcd_tools::report_image "$(etcd::choose_container <"$WORK_DIR/containers")"
    # When etcd crashes again, the kubelet removes the exited container that was listed.
    kubeadm::_report_last_exit <"$WORK_DIR/containers" ||
        kubeadm::_report_last_exit <<<"$(etcd::list_containers "$NODE")" || :
}

# Reads the output of etcd::list_containers. Fails if the newest exited container cannot be inspected.
kubeadm::_report_last_exit() {
    local id status
    id=$(awk '$2 == "CONTAINER_EXITED" { print $3; exit }')
    [ -n "$id" ] || return 0
    status=$(container::crictl 5 inspect "$id" | jq -r '.status | "\(.exitCode) \(.reason)"') || return
    cpr::report lastExit "$status"
}

kubeadm::report_etcd_image() {
    etcd_tools::report_image "$(etcd::list_containers "$NODE" | etcd::choose_container)"
}

kubeadm::find_etcd_serving_certificate() {
    manifest::host_path ETCD_SERVING_CERT "${ETCD_FLAGS["cert-file"]:-/etc/kubernetes/pki/etcd/server.crt}"
    manifest::host_path ETCD_SERVING_KEY "${ETCD_FLAGS["key-file"]:-/etc/kubernetes/pki/etcd/server.key}"
}

# kubeadm's manifest lists only the members that existed when this one joined.
# Arguments: INVENTORY_PEERS
kubeadm::list_etcd_peers() {
    {
        tr , '\n' <<<"${ETCD_FLAGS["initial-cluster"]:-}"
        etcd_files::database_facts "$MEMBER_DIR/snap/db" | grep -oE '"peerURLs":\["[^"]+' || :
    } |
        sed -nE 's,.*https?://([][A-Za-z0-9.:_-]+):([0-9]+)/?$,peer \1 \2,p' | sort -u
    # Without a readable database, the others would not be probed, and so look powered off.
    awk -v port="$ETCD_PEER_PORT" 'NF { print $0, port }' <<<"$1"
}

kubeadm::report_etcd_flags() {
    cpr::report peerUrl "${ETCD_FLAGS["initial-advertise-peer-urls"]:-}"
    case ${ETCD_FLAGS["force-new-cluster"]:-false} in
    [fF0]*) ;;
    *) cpr::report forcesNewCluster yes ;;
    esac
}

kubeadm::installed_etcd_manifest() {
    restore::find_manifest
}

kubeadm::last_etcd_manifest() {
    if [ -e "$LAST_ETCD_MANIFEST" ]; then
        echo "$LAST_ETCD_MANIFEST"
    fi
}

# --- Stopping and starting etcd ---

# The manifest that `kubeadm init` wrote creates a new cluster whenever etcd starts without data.
kubeadm::etcd_would_start_empty() {
    [ -e "$ETCD_MANIFEST" ] && [ -z "$LAYOUT_ERROR" ] &&
        [ "${ETCD_FLAGS["initial-cluster-state"]:-new}" != existing ] && ! etcd::has_wal
}

# Without data, the manifest that `kubeadm init` wrote starts a second cluster, with the same cluster ID. On kubeadm,
# only join-etcd.sh may therefore start etcd without data.
kubeadm::etcd_must_stay_stopped() {
    [ ! -e "$ETCD_MANIFEST" ] && ! etcd::has_wal
}

kubeadm::adopt_etcd_manifest() {
    if [ ! -e "$ETCD_MANIFEST" ] && [ ! -e "$SAVED_MANIFEST" ] && [ -e "$LAST_ETCD_MANIFEST" ]; then
        cpr::write_file "$SAVED_MANIFEST" "$(<"$LAST_ETCD_MANIFEST")"$'\n'
    fi
}

kubeadm::remember_etcd_manifest() {
    mkdir -p "${LAST_ETCD_MANIFEST%/*}"
    cpr::write_file "$LAST_ETCD_MANIFEST" "$(<"$SAVED_MANIFEST")"$'\n'
}

kubeadm::forget_etcd_manifest() {
    rm -f "$LAST_ETCD_MANIFEST" || :
}

# A kubeadm kubelet can wait minutes for its own API server, and then start etcd from the old manifest, without data. A
# new kubelet has never seen that manifest. One without a valid certificate would not come back.
kubeadm::replace_kubelet() {
    grep -qx ActiveState=active <<<"$KUBELET_PROPERTIES" && kubelet::has_valid_certificate &&
        timeout 30 systemctl restart kubelet
}

# The new kubelet would wait half a minute for its own API server, if that listens but has no etcd.
kubeadm::prepare_kubelet_restart() {
    etcd::stop_api_server
}

# The kubelet first updates the mirror pod, and waits minutes for an API server that has no etcd.
kubeadm::ensure_etcd_starts() {
    etcd::restart_kubelet_unless_started 3
}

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
