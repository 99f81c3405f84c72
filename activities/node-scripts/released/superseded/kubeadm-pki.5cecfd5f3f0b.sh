# Finds and reads the certificates on a kubeadm master. Each has a role: its name in `kubeadm certs renew`, a CA's name,
# or `kubelet`.
declare -A file_of=() path_of=(
    [ca]=ca.crt [front-proxy-ca]=front-proxy-ca.crt [etcd-ca]=etcd/ca.crt
    [apiserver]=apiserver.crt [apiserver-kubelet-client]=apiserver-kubelet-client.crt [front-proxy-client]=front-proxy-client.crt
    [apiserver-etcd-client]=apiserver-etcd-client.crt [etcd-server]=etcd/server.crt [etcd-peer]=etcd/peer.crt
    [etcd-healthcheck-client]=etcd/healthcheck-client.crt
)
kubeconfig_roles=(admin.conf super-admin.conf controller-manager.conf scheduler.conf)

find_certificates() { # sets file_of by role, for the files that exist
    local -A flag=() mounted=()
    local directory=/etc/kubernetes/pki role
    read_manifest "$api_manifest"
    # kubeadm's certificatesDir is recorded only in the cluster, which may be down.
    case ${flag[kubelet-client-certificate]:-} in */apiserver-kubelet-client.crt) directory=${flag[kubelet-client-certificate]%/*} ;; esac
    on_host directory "$directory"
    for role in "${!path_of[@]}"; do file_of[$role]=$directory/${path_of[$role]}; done
    for role in "${kubeconfig_roles[@]}"; do file_of[$role]=$root/etc/kubernetes/$role; done
    file_of[kubelet]=$current
    # kubeadm before 1.17 embedded the first master's certificate, and upgrades keep it.
    if embedded_in "$kubeconfig"; then file_of[kubelet]=$kubeconfig; fi
    for role in "${!file_of[@]}"; do [ -f "${file_of[$role]}" ] || unset "file_of[$role]"; done
}
embedded_in() { # KUBECONFIG: sets embedded to its client certificate in base64, or returns 1
    local line
    [ -f "$1" ] || return 1
    while read -r line || [ -n "$line" ]; do
        if [[ $line =~ ^\"?client-certificate-data\"?:\ *[\"\']?([A-Za-z0-9+/=]+) ]]; then embedded=${BASH_REMATCH[1]}; return 0; fi
    done <"$1"
    return 1
}
# Prints the first certificate in a PEM file or kubeconfig, and never the key that may be in the same file.
certificate_in() { # FILE
    local line embedded inside=no
    if embedded_in "$1"; then base64 -d <<<"$embedded" >"$work/embedded" 2>/dev/null || :; set -- "$work/embedded"; fi
    while IFS= read -r line || [ -n "$line" ]; do
        case $inside:$line in
        no:-----BEGIN\ CERTIFICATE-----*) inside=yes ;;
        no:*) continue ;;
        yes:-----END\ CERTIFICATE-----*) printf '%s\n' "$line"; return 0 ;;
        yes:-----*) return 0 ;;
        esac
        printf '%s\n' "$line"
    done <"$1"
}
# For each certificate, prints "file PATH", "role ROLE MODIFIED key|nokey" and the certificate.
print_certificates() {
    local role file at key embedded
    local -A modified=()
    find_certificates
    [ ${#file_of[@]} != 0 ] || return 0
    while read -r at file; do modified[$file]=$at; done < <(exec stat -Lc '%Y %n' -- "${file_of[@]}")
    for role in "${!file_of[@]}"; do
        file=${file_of[$role]} key=nokey
        # A kubeconfig that references a file or a plugin has no certificate that kubeadm could renew.
        [[ $role != *.conf ]] || embedded_in "$file" || continue
        [ ! -e "${file%.crt}.key" ] || key=key
        printf 'file %s\nrole %s %s %s\n' "${file#"$root"}" "$role" "${modified[$file]:-0}" "$key"
        certificate_in "$file"
    done
}
