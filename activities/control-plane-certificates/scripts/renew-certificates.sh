# renew-certificates.sh NODE ROLE...: renews these certificates with kubeadm, checks them and installs them. Restarts
# nothing. kubeadm overwrites files in place, so it runs on a copy, and a failure leaves the originals intact.
# uses: renewal

NODE=$1
shift
ROLES=("$@")
cpr::expect_node "$NODE"
cpr::lock
[ -d "$RUN_DIR/backup" ] || cpr::refuse "this run has no backup in ${RUN_DIR#"$ROOT"}"
pki::require_known_paths
pki::find_certificates
COPY_DIR=$WORK_DIR/root
RENEWED_DIR=$RUN_DIR/renewed
# Set by find_ca_role, and extended by install_role.
declare CA_ROLE DIRECTORIES_TO_SYNC

# Sets VARIABLE to where kubeadm expects the certificate.
# Arguments: VARIABLE ROLE
path_in_copy() {
    if [ -n "${DEFAULT_CERT_PATHS[$2]:-}" ]; then
        printf -v "$1" %s "$COPY_DIR/etc/kubernetes/pki/${DEFAULT_CERT_PATHS[$2]}"
    else
        printf -v "$1" %s "$COPY_DIR/etc/kubernetes/$2"
    fi
}

# Sets CA_ROLE to the CA that signs this role.
# Arguments: ROLE
find_ca_role() {
    case $1 in
    *etcd*) CA_ROLE=etcd-ca ;;
    front-proxy-*) CA_ROLE=front-proxy-ca ;;
    *) CA_ROLE=ca ;;
    esac
}

# Copies the certificates and their CAs to COPY_DIR.
# kubeadm skips the certificates that are not in the copy. The copy is in /run, so no CA key reaches another disk.
make_copy() {
    local role file target CA_ROLE
    local -A needed=()
    mkdir -p "$COPY_DIR/etc/kubernetes/pki/etcd"
    for role in "${ROLES[@]}"; do
        renewal::find_files "$role"
        # Catches an upgrade or a manual renewal that started in the meantime.
        for file in "${ROLE_FILES[@]}"; do
            cmp -s "$file" "$RUN_DIR/backup${file#"$ROOT"}" ||
                cpr::refuse "${file#"$ROOT"} has changed since the backup"
        done
        find_ca_role "$role"
        needed[$role]=yes
        needed[$CA_ROLE]=yes
    done
    for role in "${!needed[@]}"; do
        renewal::find_files "$role"
        [ -e "${ROLE_FILES[-1]}" ] || cpr::refuse "${ROLE_FILES[-1]#"$ROOT"} does not exist"
        path_in_copy target "$role"
        cp -L "${ROLE_FILES[@]}" "${target%/*}/"
    done
}

# Writes kubeadm.yaml in COPY_DIR.
# With a configuration that names a version and an address, kubeadm needs no API server, internet access or route.
write_config() {
    local version api=v1beta3 algorithm='' key
    version=$(platform::installer_version) || cpr::refuse "could not run kubeadm: $(cpr::last_error)"
    [[ $version =~ ^v1\.([0-9]+)\.[0-9]+ ]] || cpr::refuse "kubeadm reports an unknown version: $version"
    version=${BASH_REMATCH[0]}
    if [ "${BASH_REMATCH[1]}" -ge 31 ]; then
        api=v1beta4
    fi
    # kubeadm generates new keys, which are RSA-2048 unless it is told the cluster's algorithm.
    pki::print_certificate "${CERT_FILES[${ROLES[0]}]}" >"$WORK_DIR/old"
    key=$(openssl x509 -in "$WORK_DIR/old" -noout -text)
    [[ $key =~ Public-Key:\ \(([0-9]+)\ bit ]] || cpr::fail "could not read the key size of ${ROLES[0]}"
    case $api:${BASH_REMATCH[1]} in
    v1beta4:256 | v1beta4:384) algorithm="encryptionAlgorithm: ECDSA-P${BASH_REMATCH[1]}" ;;
    v1beta4:3072 | v1beta4:4096) algorithm="encryptionAlgorithm: RSA-${BASH_REMATCH[1]}" ;;
    v1beta3:256) algorithm='featureGates: {PublicKeysECDSA: true}' ;;
    esac
    # The address and the socket are placeholders: a renewal copies the names from the old certificate.
    printf '%s\n' \
        "apiVersion: kubeadm.k8s.io/$api" \
        'kind: InitConfiguration' \
        'localAPIEndpoint: {advertiseAddress: 192.0.2.1}' \
        "nodeRegistration: {name: '$NODE', criSocket: 'unix:///unused'}" \
        --- \
        "apiVersion: kubeadm.k8s.io/$api" \
        'kind: ClusterConfiguration' \
        "kubernetesVersion: $version" \
        "$algorithm" >"$COPY_DIR/kubeadm.yaml"
}

# Prints the common name and the alternative names.
# The organization is left out, because kubeadm removes system:masters from older certificates.
# Arguments: CERTIFICATE
print_names() {
    openssl x509 -in "$1" -noout -text -nameopt multiline -certopt no_issuer,no_pubkey,no_sigdump |
        awk '$1 == "commonName" { print }
            names { gsub(/^ +/, ""); gsub(/, /, "\n"); print }
            { names = /Subject Alternative Name/ }' | sort -u
}

# Exits unless the copy has a new, valid certificate with the same names.
# kubeadm also exits with 0 if it skips a certificate.
# Arguments: ROLE
check_renewed() {
    local new CA_ROLE
    path_in_copy new "$1"
    find_ca_role "$1"
    pki::print_certificate "${CERT_FILES[$1]}" >"$WORK_DIR/old"
    pki::print_certificate "$new" >"$WORK_DIR/new"
    if [ "$(<"$WORK_DIR/old")" = "$(<"$WORK_DIR/new")" ]; then
        cpr::fail "kubeadm did not renew $1: $(cpr::last_error "$WORK_DIR/kubeadm")"
    fi
    openssl verify -partial_chain -CAfile "${CERT_FILES[$CA_ROLE]}" "$WORK_DIR/new" >"$WORK_DIR/verified" 2>&1 ||
        cpr::fail "the new certificate $1 is not valid: $(tr '\n' ' ' <"$WORK_DIR/verified")"
    if [ "$(print_names "$WORK_DIR/old")" != "$(print_names "$WORK_DIR/new")" ]; then
        cpr::fail "the new certificate $1 has different names than the old one"
    fi
}

# Stores the checked files in the run's directory, so that a later attempt can finish an interrupted installation.
prepare_renewed_files() {
    local role new partial
    make_copy
    write_config
    platform::renew_certificates "$COPY_DIR" >"$WORK_DIR/kubeadm" 2>&1 ||
        cpr::fail "kubeadm certs renew failed: $(grep -v 'stack trace' "$WORK_DIR/kubeadm" | cpr::last_error -)"
    partial=$RENEWED_DIR.unfinished
    cpr::remove_on_exit "$partial"
    rm -rf "$partial"
    mkdir "$partial"
    for role in "${ROLES[@]}"; do
        check_renewed "$role"
        path_in_copy new "$role"
        ROLE_FILES=("$new")
        if [[ $new == *.crt ]]; then
            ROLE_FILES+=("${new%.crt}.key")
        fi
        cp "${ROLE_FILES[@]}" "$partial/"
    done
    sync -f "$partial"
    mv -T "$partial" "$RENEWED_DIR"
    sync "$RUN_DIR"
}

# Replaces a role's files with those in RENEWED_DIR.
# Running components reload these files, so a certificate and its key are renamed in immediate succession.
# Arguments: ROLE
install_role() {
    local file target targets=()
    renewal::find_files "$1"
    for file in "${ROLE_FILES[@]}"; do
        target=$file
        if [ -L "$file" ]; then
            target=$(readlink -f "$file")
        fi
        targets+=("$target")
        # Copying the old file first keeps its owner, mode and SELinux label.
        cp -a "$target" "$target.cpr-$CPR_RUN"
        cp "$RENEWED_DIR/${file##*/}" "$target.cpr-$CPR_RUN"
    done
    sync "${targets[@]/%/.cpr-$CPR_RUN}"
    for target in "${targets[@]}"; do
        mv -fT "$target.cpr-$CPR_RUN" "$target"
    done
    DIRECTORIES_TO_SYNC+=("${target%/*}")
}

changed=no
if [ ! -e "$RUN_DIR/installed" ]; then
    etcd::refuse_empty_start
    DIRECTORIES_TO_SYNC=("$RUN_DIR")
    if [ ! -d "$RENEWED_DIR" ] && [ ${#ROLES[@]} != 0 ]; then
        prepare_renewed_files
    fi
    for role in "${ROLES[@]}"; do
        install_role "$role"
        changed=yes
    done
    sync "${DIRECTORIES_TO_SYNC[@]}"
    # Otherwise, the first etcd member to restart could wait five minutes for a peer.
    container::clear_back_off 'kube-system/(etcd|kube-apiserver)' >/dev/null || container::abort_unresponsive
    if [ ${#ROLES[@]} != 0 ] && ! renewal::list_running; then
        container::abort_unresponsive
    fi
    cpr::write_file "$RUN_DIR/installed" "$(printf '%s\n' "${RUNNING_CONTAINERS[@]}")"$'\n'
    if [ "$changed" != no ]; then
        cpr::log "renewed ${ROLES[*]}"
    fi
fi
rm -rf "$RENEWED_DIR"
cpr::report changed "$changed"
cpr::finish ok
