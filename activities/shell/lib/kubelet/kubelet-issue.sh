# Issues the kubelet's client certificate from the CA on a kubeadm master. Needs no API server. Uses
# openssl, because kubeadm's commands and their defaults differ between releases.
# uses: credentials

# The output of issuer::find.
ISSUER_CERT=''
ISSUER_KEY=''
declare ISSUER_LIFETIME SIGNS_CSRS
# The output of issuer::check.
declare ISSUER_STATE ISSUER_FAULT
# The output of issuer::find_kubelet_endpoint.
declare KUBELET_SERVER KUBELET_TLS_NAME KUBECONFIG_IS_LINKED
# The output of issuer::render_kubeconfig.
declare NEW_KUBECONFIG
# Whether issuer::issue changed the kubelet's credential.
declare CREDENTIAL_CHANGED

# Finds the CA that the kube-controller-manager signs kubelet certificates with. Sets ISSUER_CERT, ISSUER_KEY,
# ISSUER_LIFETIME to the lifetime of a new certificate, and SIGNS_CSRS to `no` if it is not configured to sign.
issuer::find() {
    local -A POD_FLAGS=() POD_MOUNTS=()
    local cert key
    manifest::read "$MANIFEST_DIR/kube-controller-manager.yaml"
    cert=${POD_FLAGS["cluster-signing-kubelet-client-cert-file"]:-${POD_FLAGS["cluster-signing-cert-file"]:-}}
    key=${POD_FLAGS["cluster-signing-kubelet-client-key-file"]:-${POD_FLAGS["cluster-signing-key-file"]:-}}
    manifest::host_path ISSUER_CERT "${cert:-${POD_FLAGS["client-ca-file"]:-/etc/kubernetes/pki/ca.crt}}"
    manifest::host_path ISSUER_KEY "${key:-/etc/kubernetes/pki/ca.key}"
    SIGNS_CSRS=no
    if [ -n "$key" ]; then
        SIGNS_CSRS=yes
    fi
    ISSUER_LIFETIME=$((365 * 86400))
    if [[ ${POD_FLAGS["cluster-signing-duration"]:-} =~ ^([1-9][0-9]{0,3})h ]]; then
        ISSUER_LIFETIME=$((BASH_REMATCH[1] * 3600))
    fi
}

# Sets ISSUER_STATE to `usable`, `external` (no key on this node), `expired` (within an hour) or `damaged`, and
# ISSUER_FAULT to the reason.
issuer::check() {
    issuer::find
    ISSUER_STATE=damaged
    if ! openssl x509 -in "$ISSUER_CERT" -noout -pubkey >"$WORK_DIR/issuer-public" 2>/dev/null; then
        ISSUER_FAULT="${ISSUER_CERT#"$ROOT"} is missing or is not a certificate"
    elif ! openssl x509 -in "$ISSUER_CERT" -noout -checkend 3600 >/dev/null; then
        ISSUER_STATE=expired
        ISSUER_FAULT="the CA certificate ${ISSUER_CERT#"$ROOT"} has expired, or expires within an hour"
    elif [ ! -e "$ISSUER_KEY" ]; then
        ISSUER_STATE=external
        ISSUER_FAULT="the CA is external: ${ISSUER_KEY#"$ROOT"} does not exist"
    elif ! openssl pkey -in "$ISSUER_KEY" -passin pass: -pubout >"$WORK_DIR/issuer-key-public" 2>/dev/null ||
        ! cmp -s "$WORK_DIR/issuer-public" "$WORK_DIR/issuer-key-public"; then
        ISSUER_FAULT="${ISSUER_KEY#"$ROOT"} is not the key of ${ISSUER_CERT#"$ROOT"}"
    else
        ISSUER_STATE=usable
        ISSUER_FAULT=''
    fi
}

# Writes a new certificate and its key to FILE.
# Like the kube-controller-manager, backdates by five minutes for clock skew, and never outlasts the CA.
# Arguments: FILE
issuer::sign() {
    local now not_after ca_ends signing=$WORK_DIR/signing
    printf -v now '%(%s)T' -1
    ca_ends=$(openssl x509 -in "$ISSUER_CERT" -noout -enddate)
    ca_ends=$(date -d "${ca_ends#*=}" +%s)
    not_after=$((now + ISSUER_LIFETIME < ca_ends ? now + ISSUER_LIFETIME : ca_ends))
    rm -rf "$signing"
    mkdir "$signing"
    : >"$signing/index"
    echo "1$(openssl rand -hex 16 | cut -c2-)" >"$signing/serial"
    printf '%s\n' \
        '[req]' \
        'distinguished_name = subject' \
        '[subject]' \
        '[ca]' \
        'default_ca = cluster' \
        '[cluster]' \
        "database = $signing/index" \
        "serial = $signing/serial" \
        "new_certs_dir = $signing" \
        'default_md = default' \
        'policy = names' \
        'x509_extensions = client' \
        '[names]' \
        'organizationName = supplied' \
        'commonName = supplied' \
        '[client]' \
        'keyUsage = critical, digitalSignature' \
        'extendedKeyUsage = clientAuth' \
        'basicConstraints = critical, CA:FALSE' >"$signing/openssl.cnf"
    openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out "$signing/key"
    openssl req -new -config "$signing/openssl.cnf" -key "$signing/key" -subj "/O=system:nodes/CN=system:node:$NODE" \
        -out "$signing/request"
    openssl ca -batch -notext -config "$signing/openssl.cnf" -cert "$ISSUER_CERT" -keyfile "$ISSUER_KEY" \
        -in "$signing/request" \
        -startdate "$(printf '%(%y%m%d%H%M%S)TZ' $((now - 300)))" \
        -enddate "$(printf '%(%y%m%d%H%M%S)TZ' "$not_after")" \
        -out "$signing/certificate" 2>"$signing/errors" ||
        cpr::fail "could not sign the kubelet's certificate: $(cpr::last_error "$signing/errors")"
    cat "$signing/certificate" "$signing/key" >"$1"
}

# Sets KUBELET_SERVER and KUBELET_TLS_NAME, and writes the CA bundle to $WORK_DIR/authority. Keeps those in the
# kubelet's kubeconfig. If it is lost, uses this master's API server, as kubeadm does. Sets KUBECONFIG_IS_LINKED if
# nothing needs to change.
issuer::find_kubelet_endpoint() {
    local OWN_API_URL OWN_API_CLIENT_CA path=${KUBELET_CERT#"$ROOT"}
    KUBELET_SERVER=''
    KUBELET_TLS_NAME=''
    KUBECONFIG_IS_LINKED=no
    : >"$WORK_DIR/authority"
    if [ -e "$KUBELET_KUBECONFIG" ] && kubeconfig::read "$KUBELET_KUBECONFIG"; then
        KUBELET_SERVER=${CONTEXT[FIELD_SERVER]}
        KUBELET_TLS_NAME=${CONTEXT[FIELD_TLS_NAME]}
        kubeconfig::print_ca >"$WORK_DIR/authority"
        if [ -n "$KUBELET_SERVER" ] && [ -s "$WORK_DIR/authority" ] &&
            [ "${CONTEXT[FIELD_CERT_FILE]}" = "$path" ] && [ "${CONTEXT[FIELD_KEY_FILE]}" = "$path" ] &&
            [ -z "${CONTEXT[FIELD_CERT_DATA]}${CONTEXT[FIELD_TOKEN]}" ] &&
            [ -z "${CONTEXT[FIELD_TOKEN_FILE]}${CONTEXT[FIELD_OTHER]}" ]; then
            KUBECONFIG_IS_LINKED=yes
        fi
    fi
    kubeconfig::find_own_server
    : "${KUBELET_SERVER:=$OWN_API_URL}"
    if [ ! -s "$WORK_DIR/authority" ]; then
        cat "$OWN_API_CLIENT_CA" >"$WORK_DIR/authority" 2>/dev/null || :
    fi
}

# Sets NEW_KUBECONFIG to the contents of a kubeconfig that references the current certificate, or to empty if the
# kubelet's already does.
issuer::render_kubeconfig() {
    local path=${KUBELET_CERT#"$ROOT"}
    NEW_KUBECONFIG=''
    issuer::find_kubelet_endpoint
    [ "$KUBECONFIG_IS_LINKED" = no ] || return 0
    if [ -z "$KUBELET_SERVER" ] || [ ! -s "$WORK_DIR/authority" ]; then
        cpr::refuse \
            "neither ${KUBELET_KUBECONFIG#"$ROOT"} nor ${API_MANIFEST#"$ROOT"} specifies an API server and its CA"
    fi
    printf -v NEW_KUBECONFIG '%s\n' \
        'apiVersion: v1' \
        'kind: Config' \
        'clusters:' \
        '- cluster:' \
        "    certificate-authority-data: $(base64 -w0 <"$WORK_DIR/authority")" \
        "    server: $KUBELET_SERVER" \
        ${KUBELET_TLS_NAME:+"    tls-server-name: $KUBELET_TLS_NAME"} \
        '  name: default-cluster' \
        'contexts:' \
        '- context:' \
        '    cluster: default-cluster' \
        '    user: default-auth' \
        '  name: default-context' \
        'current-context: default-context' \
        'users:' \
        '- name: default-auth' \
        '  user:' \
        "    client-certificate: $path" \
        "    client-key: $path"
}

# Installs a new certificate as kubelet-client-TIME.pem, links kubelet-client-current.pem to it, and makes the
# kubeconfig reference that symlink, so that rotation works. Issues once per run, and sets CREDENTIAL_CHANGED. Does not
# restart the kubelet. Call under the lock, with NODE set, after backing up the kubeconfig.
# CHECK is a function that receives the new certificate and kubeconfig before any change.
# Arguments: [CHECK]
issuer::issue() {
    local location='' next=$KUBELET_KUBECONFIG record=$RUN_DIR/issued-for-kubelet
    CREDENTIAL_CHANGED=no
    issuer::render_kubeconfig
    if [ -n "$NEW_KUBECONFIG" ]; then
        next=$WORK_DIR/next-kubeconfig
        printf %s "$NEW_KUBECONFIG" >"$next"
    fi
    if [ -e "$record" ]; then
        location=$KUBELET_PKI/$(<"$record")
    fi
    if [ ! -f "$location" ] || ! x509::has_matching_key "$location" ||
        ! openssl x509 -in "$location" -noout -checkend 0 >/dev/null; then
        issuer::check
        [ "$ISSUER_STATE" = usable ] || cpr::refuse "cannot issue a certificate for the kubelet: $ISSUER_FAULT"
        issuer::sign "$WORK_DIR/issued.pem"
        "${1:-:}" "$WORK_DIR/issued.pem" "$next"
        NOTHING_CHANGED=''
        while :; do
            printf -v location '%s/kubelet-client-%(%Y-%m-%d-%H-%M-%S)T.pem' "$KUBELET_PKI" -1
            [ -e "$location" ] || break
            sleep 1
        done
        mkdir -p "$KUBELET_PKI" "$RUN_DIR"
        cpr::write_file "$record" "${location##*/}"
        cpr::write_file "$location" "$(<"$WORK_DIR/issued.pem")"$'\n'
        cpr::log "issued ${location#"$ROOT"} from ${ISSUER_CERT#"$ROOT"}"
    fi
    if [ ! -L "$KUBELET_CERT" ] || [ ! "$KUBELET_CERT" -ef "$location" ]; then
        x509::link_kubelet_certificate "$location" issue
        CREDENTIAL_CHANGED=yes
    fi
    if [ -n "$NEW_KUBECONFIG" ]; then
        cpr::write_file "$KUBELET_KUBECONFIG" "$NEW_KUBECONFIG"
        cpr::log "${KUBELET_KUBECONFIG#"$ROOT"} now references ${KUBELET_CERT#"$ROOT"}"
        CREDENTIAL_CHANGED=yes
    fi
}

# For observe-kubelet.sh. The CA is inspected only if the kubelet may need a certificate.
# Arguments: NEEDED
issuer::report() {
    [ -e "$API_MANIFEST" ] || return 0
    issuer::find
    cpr::report signsCsrs "$SIGNS_CSRS"
    [ "$1" = yes ] || return 0
    issuer::check
    issuer::find_kubelet_endpoint
    cpr::report issuer.state "$ISSUER_STATE"
    cpr::report issuer.fault "$ISSUER_FAULT"
    cpr::report issuer.path "${ISSUER_CERT#"$ROOT"}"
    cpr::report issuer.sha256 "$(file::sha256 "$ISSUER_CERT")"
    cpr::report issuer.server "$KUBELET_SERVER"
    cpr::report issuer.caSha256 "$(file::sha256 "$WORK_DIR/authority")"
    cpr::report issuer.kubeconfigSha256 "$(file::sha256 "$KUBELET_KUBECONFIG")"
}
