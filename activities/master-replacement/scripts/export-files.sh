# export-files.sh NODE settings|keys: returns this master's settings, and the hashes of the files that every master
# shares. With `keys`, also those files, so no activity may return the result. Read-only.
# uses: kubeadm-pki admin-api api-server

cpr::expect_node "$1"
pki::require_known_paths
pki::find_certificates

# Prints the host paths that the components mount, except for data, logs and the operating system's CAs.
list_mounts() {
    local component path
    for component in etcd kube-apiserver kube-controller-manager kube-scheduler; do
        manifest::read "$MANIFEST_DIR/$component.yaml"
        for path in "${POD_MOUNTS[@]}"; do
            case $path/ in
            "${ETCD_DATA_DIR#"$ROOT"}"/ | "${ETCD_WAL_DIR#"$ROOT"}"/ | /var/log/* | /run/* | /var/run/*) ;;
            /etc/ssl/certs/ | /etc/pki/ | /etc/pki/ca-trust/* | /etc/pki/tls/ | /etc/pki/tls/certs/ | */ca-certificates/) ;;
            /etc/localtime/ | /etc/hosts/ | /etc/resolv.conf/ | /usr/share/zoneinfo/* | */kubelet-plugins/*) ;;
            *) echo "$ROOT$path" ;;
            esac
        done
        # A flag may name a file in one of those directories.
        for path in "${POD_FLAGS[@]}"; do
            [[ $path == /* ]] || continue
            manifest::host_path path "$path"
            if [[ -f $path && $path != "$ROOT"/var/log/* ]]; then
                echo "$path"
            fi
        done
    done
}

# Prints the files that belong to this master alone.
list_own_files() {
    local role
    for role in "${!CERT_FILES[@]}"; do
        if [[ $role != *ca ]]; then
            printf '%s\n' "${CERT_FILES[$role]}" "${CERT_FILES[$role]%.crt}.key"
        fi
    done
    printf '%s\n' "$KUBELET_KUBECONFIG" "$BOOTSTRAP_KUBECONFIG"
    api_server::with_rotated_logs "$(platform::audit_logs)"
}

# Prints the files on standard input as a tar archive in base64.
pack() {
    cut -c$((${#ROOT} + 2))- | tar -cf - -C "$ROOT/" --dereference --hard-dereference --verbatim-files-from -T - |
        base64 -w0
}

list_own_files >"$WORK_DIR/own"
mapfile -t mounts < <(list_mounts)
find -L "${mounts[@]}" \( -path "$MANIFEST_DIR" -o -path "$ROOT/etc/kubernetes/tmp" -o -path "$ETCD_DATA_DIR" \) \
    -prune -o -type f -not -name '*.log.gz' -print | sort -u | grep -vxFf "$WORK_DIR/own" >"$WORK_DIR/shared"
mapfile -t shared <"$WORK_DIR/shared"
stat -Lc '%s %n' "${shared[@]}" | sort -n >"$WORK_DIR/sizes"
if ! awk '{ sum += $1 + 1024 } END { exit sum > 2 ^ 21 }' "$WORK_DIR/sizes"; then
    cpr::refuse "the static pods mount over 2 MiB of files; the largest is $(sed -n '$s/^[0-9]* //p' "$WORK_DIR/sizes")"
fi
cpr::report shared "$(cut -c$((${#ROOT} + 1))- "$WORK_DIR/shared")"
hash=$(cat "${shared[@]}" "$MANIFEST_DIR"/{etcd,kube-apiserver,kube-controller-manager,kube-scheduler}.yaml | sha256sum)
cpr::report sha256 "${hash%% *}"
settings=$({
    find -L "$MANIFEST_DIR" -maxdepth 1 -type f -not -name '.*'
    ls -d "${CERT_FILES[ca]}" "${CERT_FILES["etcd-ca"]}" \
        "$ROOT"/var/lib/kubelet/{config.yaml,instance-config.yaml,kubeadm-flags.env} 2>/dev/null || :
} | pack)
cpr::report settings "$settings"
if [ "$2" = keys ]; then
    keys=$(pack <"$WORK_DIR/shared")
    cpr::report keys "$keys"
else
    config=$(admin_api::kubectl get --raw /api/v1/namespaces/kube-system/configmaps/kubeadm-config) ||
        cpr::abort unknown "could not read the ConfigMap kubeadm-config: $(cpr::last_error)"
    cpr::report clusterConfiguration "$(jq -r .data.ClusterConfiguration <<<"$config")"
fi
cpr::finish ok
