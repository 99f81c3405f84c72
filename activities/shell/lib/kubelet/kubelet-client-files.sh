# Reports the kubelet's client certificates, and whether the API server would accept an earlier one.
# uses: kubelet-api http kubelet-certificates

# Whether the API server accepts the kubelet's kubeconfig (yes, rejected, unknown), why, and as whom.
declare IDENTITY_ACCEPTED IDENTITY_DETAIL IDENTITY_NAME IDENTITY_GROUPS
# Whether that request timed out or found no route (yes, no).
declare API_UNREACHABLE
# The kubelet's certificate files, the target of KUBELET_CERT, and how many were tested against the API server.
declare CLIENT_CERT_FILES CURRENT_CERT_FILE CERTS_TESTED

# Reports the kubelet's client certificate. Needs no further checks if the API server has just accepted it as this node.
kubelet::report_certificate() {
    if [ ! -e "$KUBELET_CERT" ] && [ ! -L "$KUBELET_CERT" ]; then
        cpr::report certState missing
        return
    fi
    if [ ! -e "$KUBELET_CERT" ]; then
        cpr::report certState dangling
        cpr::report certLink "$(readlink "$KUBELET_CERT")"
        return
    fi
    if [ -L "$KUBELET_CERT" ]; then
        cpr::report certLink "$CURRENT_CERT_FILE"
    fi
    if [ "$USES_CURRENT_CERT $IDENTITY_ACCEPTED" = 'yes yes' ] && kubelet_files::read_first_pem "$KUBELET_CERT"; then
        cpr::report certState present
        cpr::report certPem "$FIRST_PEM"
        return
    fi
    if ! openssl x509 -in "$KUBELET_CERT" -outform PEM >"$WORK_DIR/cert" 2>/dev/null; then
        cpr::report certState corrupt
        cpr::report certDetail 'no certificate in the file'
        return
    fi
    if ! openssl pkey -in "$KUBELET_CERT" -pubout >"$WORK_DIR/key" 2>/dev/null; then
        cpr::report certState corrupt
        cpr::report certDetail 'no private key in the file'
        return
    fi
    openssl x509 -in "$KUBELET_CERT" -noout -pubkey >"$WORK_DIR/certkey"
    if ! cmp -s "$WORK_DIR/key" "$WORK_DIR/certkey"; then
        cpr::report certState corrupt
        cpr::report certDetail 'the private key does not match the certificate'
        return
    fi
    cpr::report certState present
    cpr::report certPem "$(<"$WORK_DIR/cert")"
}

# The kubelet's certificate files, newest first. One that is still valid can be relinked.
# Sets CLIENT_CERT_FILES and CURRENT_CERT_FILE.
kubelet::find_client_files() {
    local file number
    CLIENT_CERT_FILES=()
    CURRENT_CERT_FILE=''
    for file in "$KUBELET_PKI"/kubelet-client-*.pem; do
        if [ ! -f "$file" ] || [ -L "$file" ]; then
            continue
        fi
        number=${#CLIENT_CERT_FILES[@]}
        while [ "$number" -gt 0 ] && [ ! "${CLIENT_CERT_FILES[number - 1]}" -nt "$file" ]; do
            CLIENT_CERT_FILES[number]=${CLIENT_CERT_FILES[number - 1]}
            number=$((number - 1))
        done
        CLIENT_CERT_FILES[number]=$file
        if [ "$file" -ef "$KUBELET_CERT" ]; then
            CURRENT_CERT_FILE=$file
        fi
    done
    CLIENT_CERT_FILES=("${CLIENT_CERT_FILES[@]:0:20}")
}

# Reports each of CLIENT_CERT_FILES.
kubelet::report_client_files() {
    local number file CERTS_TESTED=0
    unset API_URL
    # Each test would wait for the same server that the identity check has just failed to reach.
    if [ "$API_UNREACHABLE" = yes ]; then
        CERTS_TESTED=3
    fi
    for number in "${!CLIENT_CERT_FILES[@]}"; do
        file=${CLIENT_CERT_FILES[number]}
        cpr::report "client.$number.path" "${file#"$ROOT"}"
        kubelet_files::report_hash "client.$number.sha256" "$file"
        if [ "$file" = "$CURRENT_CERT_FILE" ]; then
            cpr::report "client.$number.current" yes
        else
            cpr::report "client.$number.current" no
        fi
        kubelet::report_client_file "client.$number" "$file"
    done
}

# Reports a certificate, whether its key matches, and whether the API server accepts it.
# Arguments: PREFIX FILE
kubelet::report_client_file() {
    local accepted=unknown matches=no is_named=no now
    printf -v now '%(%Y%m%d%H%M%S)T' -1
    # The certificate that the kubelet's kubeconfig references has already been tested.
    if [ "$USES_CURRENT_CERT" = yes ] && [ "$2" = "$CURRENT_CERT_FILE" ]; then
        is_named=yes
        accepted=$IDENTITY_ACCEPTED
    fi
    if [ "$is_named $IDENTITY_ACCEPTED" = 'yes yes' ] && kubelet_files::read_first_pem "$2"; then
        cpr::report "$1.pem" "$FIRST_PEM"
        matches=yes
    # An expired certificate is unusable, so its key is not checked.
    elif [ -n "${CERT_EXPIRY[$2]:-}" ] && [[ ${CERT_EXPIRY[$2]} < $now ]] && kubelet_files::read_first_pem "$2"; then
        cpr::report "$1.pem" "$FIRST_PEM"
    elif openssl x509 -in "$2" -outform PEM >"$WORK_DIR/one" 2>/dev/null; then
        cpr::report "$1.pem" "$(<"$WORK_DIR/one")"
        openssl x509 -in "$WORK_DIR/one" -noout -pubkey >"$WORK_DIR/one-public"
        if openssl pkey -in "$2" -pubout >"$WORK_DIR/one-key" 2>/dev/null &&
            cmp -s "$WORK_DIR/one-key" "$WORK_DIR/one-public"; then
            matches=yes
        fi
        if [ "$accepted $matches" = 'unknown yes' ] && [ "$CERTS_TESTED" -lt 3 ] &&
            kubelet_api::is_valid_node_certificate "$WORK_DIR/one"; then
            if [ -z "${API_URL+set}" ]; then
                kubelet_api::find_server "$KUBELET_KUBECONFIG" "$BOOTSTRAP_KUBECONFIG"
            fi
            if [ -n "$API_URL" ]; then
                CERTS_TESTED=$((CERTS_TESTED + 1))
                accepted=$(kubelet_api::test_certificate "$2")
            fi
            # No response: testing the next certificate would time out too.
            if [ "$accepted" = unknown ]; then
                CERTS_TESTED=3
            fi
        fi
    fi
    cpr::report "$1.keyMatches" "$matches"
    cpr::report "$1.accepted" "$accepted"
}
