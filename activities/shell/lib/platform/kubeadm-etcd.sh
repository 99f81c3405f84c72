# The platform functions for kubeadm that observe, stop and start etcd. platform.sh describes them.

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
