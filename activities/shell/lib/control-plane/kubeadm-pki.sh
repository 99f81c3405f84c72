# Finds and reads the certificates on a kubeadm master. Each has a role: its name in `kubeadm certs renew`, a CA's name,
# or `kubelet`.

# By role: the path in kubeadm's certificatesDir.
declare -A DEFAULT_CERT_PATHS=(
    ["ca"]=ca.crt
    ["front-proxy-ca"]=front-proxy-ca.crt
    ["etcd-ca"]=etcd/ca.crt
    ["apiserver"]=apiserver.crt
    ["apiserver-kubelet-client"]=apiserver-kubelet-client.crt
    ["front-proxy-client"]=front-proxy-client.crt
    ["apiserver-etcd-client"]=apiserver-etcd-client.crt
    ["etcd-server"]=etcd/server.crt
    ["etcd-peer"]=etcd/peer.crt
    ["etcd-healthcheck-client"]=etcd/healthcheck-client.crt
)
# The roles whose certificate is embedded in a kubeconfig.
KUBECONFIG_ROLES=(admin.conf super-admin.conf controller-manager.conf scheduler.conf)
# By role: the file on this node.
declare -A CERT_FILES=()
# The output of pki::read_embedded.
declare EMBEDDED_CERT

# Sets CERT_FILES by role, for the files that exist.
pki::find_certificates() {
    local -A POD_FLAGS=() POD_MOUNTS=() POD_SETTINGS=()
    local directory=/etc/kubernetes/pki role
    manifest::read "$API_MANIFEST"
    # kubeadm's certificatesDir is recorded only in the cluster, which may be down.
    case ${POD_FLAGS["kubelet-client-certificate"]:-} in
    */apiserver-kubelet-client.crt) directory=${POD_FLAGS["kubelet-client-certificate"]%/*} ;;
    esac
    manifest::host_path directory "$directory"
    for role in "${!DEFAULT_CERT_PATHS[@]}"; do
        CERT_FILES[$role]=$directory/${DEFAULT_CERT_PATHS[$role]}
    done
    pki::follow_flag apiserver tls-cert-file
    pki::follow_flag front-proxy-client proxy-client-cert-file
    pki::follow_flag apiserver-etcd-client etcd-certfile
    pki::follow_flag etcd-ca etcd-cafile
    manifest::read "$ETCD_MANIFEST"
    pki::follow_flag etcd-ca trusted-ca-file
    pki::follow_flag etcd-server cert-file
    pki::follow_flag etcd-peer peer-cert-file
    if [ ! -f "${CERT_FILES["etcd-healthcheck-client"]}" ]; then
        CERT_FILES["etcd-healthcheck-client"]=${CERT_FILES["etcd-server"]%/*}/healthcheck-client.crt
    fi
    for role in "${KUBECONFIG_ROLES[@]}"; do
        CERT_FILES[$role]=$ROOT/etc/kubernetes/$role
    done
    CERT_FILES[kubelet]=$KUBELET_CERT
    # kubeadm before 1.17 embedded the first master's certificate, and upgrades keep it.
    if pki::read_embedded "$KUBELET_KUBECONFIG"; then
        CERT_FILES[kubelet]=$KUBELET_KUBECONFIG
    fi
    for role in "${!CERT_FILES[@]}"; do
        if [ ! -f "${CERT_FILES[$role]}" ]; then
            unset "CERT_FILES[$role]"
        fi
    done
}

# Sets the role's file from a flag of the last manifest read.
# A manifest may name a certificate outside certificatesDir. A file with another name is not kubeadm's.
# Arguments: ROLE FLAG
pki::follow_flag() {
    local file=${POD_FLAGS[$2]:-}
    [ "${file##*/}" = "${DEFAULT_CERT_PATHS[$1]##*/}" ] || return 0
    manifest::host_path file "$file"
    CERT_FILES[$1]=$file
}

# Refuses unless the manifests are understood.
# Otherwise, pki::find_certificates falls back to the default paths, where the files may be unused copies.
pki::require_known_paths() {
    manifest::require "$API_MANIFEST"
    manifest::require "$ETCD_MANIFEST"
}

# Sets EMBEDDED_CERT to its client certificate in base64, or returns 1.
# Arguments: KUBECONFIG
pki::read_embedded() {
    local line
    [ -f "$1" ] || return 1
    while read -r line || [ -n "$line" ]; do
        if [[ $line =~ ^\"?client-certificate-data\"?:\ *[\"\']?([A-Za-z0-9+/=]+) ]]; then
            EMBEDDED_CERT=${BASH_REMATCH[1]}
            return 0
        fi
    done <"$1"
    return 1
}

# Prints the first certificate in a PEM file or kubeconfig, and never the key that may be in the same file.
# Arguments: FILE
pki::print_certificate() {
    local line EMBEDDED_CERT inside=no
    if pki::read_embedded "$1"; then
        base64 -d <<<"$EMBEDDED_CERT" >"$WORK_DIR/embedded" 2>/dev/null || :
        set -- "$WORK_DIR/embedded"
    fi
    while IFS= read -r line || [ -n "$line" ]; do
        case $inside:$line in
        no:-----BEGIN\ CERTIFICATE-----*) inside=yes ;;
        no:*) continue ;;
        yes:-----END\ CERTIFICATE-----*)
            printf '%s\n' "$line"
            return 0
            ;;
        yes:-----*) return 0 ;;
        esac
        printf '%s\n' "$line"
    done <"$1"
}

# For each certificate, prints "file PATH", "role ROLE MODIFIED key|nokey" and the certificate.
pki::print_all() {
    local role file at key EMBEDDED_CERT
    local -A modified=()
    pki::find_certificates
    if [ ${#CERT_FILES[@]} = 0 ]; then
        return 0
    fi
    while read -r at file; do
        modified[$file]=$at
    done < <(exec stat -Lc '%Y %n' -- "${CERT_FILES[@]}")
    for role in "${!CERT_FILES[@]}"; do
        file=${CERT_FILES[$role]}
        key=nokey
        # A kubeconfig that references a file or a plugin has no certificate that kubeadm could renew.
        if [[ $role == *.conf ]] && ! pki::read_embedded "$file"; then
            continue
        fi
        if [ -e "${file%.crt}.key" ]; then
            key=key
        fi
        printf 'file %s\nrole %s %s %s\n' "${file#"$ROOT"}" "$role" "${modified[$file]:-0}" "$key"
        pki::print_certificate "$file"
    done
}
