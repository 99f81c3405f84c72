# Reissues a certificate for a new address. Uses openssl, because `kubeadm certs renew` keeps the old address, and
# `kubeadm init phase certs` drops the names that are recorded only in the cluster, which may be down.
# uses: address-text

# Prints the values of an extension, one per line. OpenSSL 1.1 breaks the line after an IPv6 address.
# Arguments: CERTIFICATE EXTENSION
reissue::print_extension() {
    openssl x509 -in "$1" -noout -text | sed -z 's/\n, /, /g' | awk -v title="X509v3 $2:" '
        found { gsub(/^ +/, ""); gsub(/, /, "\n"); gsub(/IP Address:/, "IP:"); print }
        { found = index($0, title) }'
}

# Prints an address as openssl does in a list of names: IPv6 in upper case, with all eight groups.
# Arguments: ADDRESS
reissue::name_of() {
    local address=${1/#::/0::} colons zeros=:0:0:0:0:0:0:0
    address=${address/%::/::0}
    colons=${address//[^:]/}
    address=${address/::/${zeros:0:2*(8 - ${#colons})}:}
    echo "IP:${address^^}"
}

# Prints the certificate with the new address in place of the old one, or unchanged if it does not name the old one.
# Keeps the subject, the dates and the key, so there is only one file to replace.
# Arguments: CERTIFICATE CA
reissue::certificate() {
    local old names signing=$WORK_DIR/signing new=$WORK_DIR/signing/certificate dates
    old=$(reissue::name_of "$OLD_ADDRESS")
    names=$(reissue::print_extension "$1" 'Subject Alternative Name')
    if ! grep -qxF "$old" <<<"$names"; then
        cat "$1"
        return 0
    fi
    [ -e "${2%.crt}.key" ] || cpr::refuse "the CA is external: ${2#"$ROOT"} has no key on $NODE"
    reissue::require_valid "$1" "$2" "${1#"$ROOT"}"
    names=$(awk -v old="$old" -v new="$(reissue::name_of "$NEW_ADDRESS")" '$0 == old { $0 = new } !seen[$0]++' \
        <<<"$names")
    rm -rf "$signing"
    mkdir "$signing"
    reissue::configure "$signing" "$1" "$names"
    mapfile -t dates < <(openssl x509 -in "$1" -noout -dates | cut -d= -f2 | date -f - +%Y%m%d%H%M%SZ)
    if ! openssl x509 -x509toreq -in "$1" -signkey "${1%.crt}.key" -passin pass: -out "$signing/request" ||
        ! openssl ca -batch -notext -preserveDN -config "$signing/openssl.cnf" -cert "$2" -keyfile "${2%.crt}.key" \
            -passin pass: -in "$signing/request" -startdate "${dates[0]}" -enddate "${dates[1]}" -out "$new"; then
        cpr::refuse "could not reissue ${1#"$ROOT"}: $(cpr::last_error)"
    fi
    reissue::require_valid "$new" "$2" "the replacement for ${1#"$ROOT"}"
    [ "$(reissue::print_extension "$new" 'Subject Alternative Name')" = "$names" ] ||
        cpr::refuse "could not copy the names in ${1#"$ROOT"}"
    cat "$new"
    # Keeps any intermediate certificates.
    sed '1,/^-----END CERTIFICATE/d' "$1"
}

# Refuses unless the CA has signed the certificate, and both are valid now.
# Arguments: CERTIFICATE CA DESCRIPTION
reissue::require_valid() {
    openssl verify -partial_chain -CAfile "$2" "$1" >"$WORK_DIR/verified" 2>&1 ||
        cpr::refuse "$3 is not valid under ${2#"$ROOT"}: $(grep -m1 -i error "$WORK_DIR/verified" || :)"
}

# Writes the files that `openssl ca` needs.
# Arguments: DIRECTORY CERTIFICATE NAMES
reissue::configure() {
    local usages
    usages=$(reissue::print_extension "$2" 'Extended Key Usage')
    : >"$1/index"
    echo "1$(openssl rand -hex 16 | cut -c2-)" >"$1/serial"
    printf '%s\n' \
        '[ca]' \
        'default_ca = cluster' \
        '[cluster]' \
        "database = $1/index" \
        "serial = $1/serial" \
        "new_certs_dir = $1" \
        'default_md = default' \
        'policy = names' \
        'x509_extensions = server' \
        '[names]' \
        'commonName = optional' \
        '[server]' \
        'keyUsage = critical, digitalSignature, keyEncipherment' \
        "${usages:+extendedKeyUsage = ${usages//$'\n'/,}}" \
        'basicConstraints = critical, CA:FALSE' \
        'authorityKeyIdentifier = keyid' \
        "subjectAltName = ${3//$'\n'/,}" >"$1/openssl.cnf"
}
