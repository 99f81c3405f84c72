# Inspects certificates, and links the kubelet's.

# The groups that are cluster-admin. Since Kubernetes 1.29, kubeadm's admin.conf has the second.
ADMIN_GROUPS='(system:masters|kubeadm:cluster-admins)'
# What x509::contains_admin found.
declare ADMIN_FINDING

# Prints the hash of the certificate's public key in PEM form.
# Arguments: FILE
x509::public_key_hash() {
    openssl x509 -in "$1" -noout -pubkey >"$WORK_DIR/of-certificate" 2>/dev/null &&
        file::sha256 "$WORK_DIR/of-certificate"
}

# Succeeds if the file's key matches its certificate.
# Arguments: FILE
x509::has_matching_key() {
    openssl x509 -in "$1" -noout -pubkey >"$WORK_DIR/of-certificate" 2>/dev/null &&
        openssl pkey -in "$1" -pubout >"$WORK_DIR/of-key" 2>/dev/null &&
        cmp -s "$WORK_DIR/of-certificate" "$WORK_DIR/of-key"
}

# Makes FILE the kubelet's client certificate. It must be a symlink, because the kubelet cannot rotate a regular file.
# The previous certificate is quarantined, not deleted, unless it is cluster-admin, which is never kept.
# Arguments: FILE STEP
x509::link_kubelet_certificate() {
    local quarantine=$RUN_DIR/quarantine/$2 partial
    if [ -L "$KUBELET_CERT" ] && [ "$(readlink -f "$KUBELET_CERT")" = "$(readlink -f "$1")" ]; then
        return 0
    fi
    if [ -e "$KUBELET_CERT" ] || [ -L "$KUBELET_CERT" ]; then
        mkdir -p "$quarantine"
        if [ -L "$KUBELET_CERT" ]; then
            cp -P "$KUBELET_CERT" "$quarantine/"
        elif ! x509::contains_admin "$KUBELET_CERT"; then
            cp -p "$KUBELET_CERT" "$quarantine/"
        fi
    fi
    partial=$KUBELET_PKI/kubelet-client-current.pem.cpr-$CPR_RUN
    cpr::remove_on_exit "$partial"
    rm -f "$partial"
    ln -s "$1" "$partial"
    mv -fT "$partial" "$KUBELET_CERT"
    if command -v restorecon >/dev/null; then
        restorecon "$KUBELET_CERT" "$1" || :
    fi
    sync "$KUBELET_PKI"
    cpr::log "linked ${KUBELET_CERT#"$ROOT"} to ${1#"$ROOT"}"
}

# Prints the subjects of the certificates on standard input.
x509::print_subjects() {
    openssl crl2pkcs7 -nocrl -certfile /dev/stdin 2>/dev/null | openssl pkcs7 -print_certs -noout 2>/dev/null || :
}

# Prints the number of matching lines.
# Arguments: PATTERN FILE
file::count_matches() {
    grep -acE "$1" "$2" || :
}

# Does the file contain a certificate for one of ADMIN_GROUPS, as PEM or inside a kubeconfig? An unreadable certificate
# counts as one. Sets ADMIN_FINDING to a description, which callers match on. Subjects go through a file because, under
# pipefail, `… | grep -q` fails on an early match.
# Arguments: FILE
x509::contains_admin() {
    local data mentions written
    ADMIN_FINDING='a certificate that cannot be read'
    x509::print_subjects <"$1" >"$WORK_DIR/subjects"
    { grep -aoE 'BEGIN (TRUSTED |X509 )?CERTIFICATE-----' "$1" || :; } >"$WORK_DIR/written"
    { grep -aoE 'client-certificate-data"?: *"?[A-Za-z0-9+/=]+' "$1" || :; } | sed 's/.*[" ]//' >"$WORK_DIR/embedded"
    # A quoted, folded or multiline value is not parsed here, so it could be an admin certificate.
    mentions=$({ grep -ao 'client-certificate-data' "$1" || :; } | wc -l)
    [ "$mentions" -le "$(file::count_matches . "$WORK_DIR/embedded")" ] || return 0
    while read -r data; do
        { base64 -d <<<"$data" 2>/dev/null || :; } | x509::print_subjects >>"$WORK_DIR/subjects"
    done <"$WORK_DIR/embedded"
    written=$(($(file::count_matches . "$WORK_DIR/written") + $(file::count_matches . "$WORK_DIR/embedded")))
    [ "$(file::count_matches '^subject' "$WORK_DIR/subjects")" -ge "$written" ] || return 0
    ADMIN_FINDING='a credential of system:masters'
    grep -qE "^subject.*[=,/+ ]O ?= ?$ADMIN_GROUPS([,/+ ]|$)" "$WORK_DIR/subjects"
}
