# Queries the API server as the kubelet would, with a certificate and key in a single file.
# uses: credentials

# The request that returns the caller's identity.
IDENTITY_REVIEW_PATH=/apis/authentication.k8s.io/v1/selfsubjectreviews
IDENTITY_REVIEW='{"apiVersion":"authentication.k8s.io/v1","kind":"SelfSubjectReview"}'
# The kubelet's API server, and the flags with which curl reaches it.
declare API_URL API_CONNECT_FLAGS
# Whether the kubelet's kubeconfig references KUBELET_CERT: yes, no, or `missing` if that file does not exist.
declare USES_CURRENT_CERT

# Reads the server and CA bundle for curl from the first kubeconfig that has both. Sets API_URL (empty if none has),
# API_CONNECT_FLAGS and USES_CURRENT_CERT.
# Arguments: KUBECONFIG...
kubelet_api::find_server() {
    local file host
    API_URL=''
    API_CONNECT_FLAGS=()
    USES_CURRENT_CERT=no
    for file; do
        if [ ! -e "$file" ] || ! kubeconfig::read "$file"; then
            continue
        fi
        if [ "$file" = "$KUBELET_KUBECONFIG" ] && [ "$ROOT${CONTEXT[FIELD_CERT_FILE]}" -ef "$KUBELET_CERT" ]; then
            USES_CURRENT_CERT=yes
        fi
        kubeconfig::print_ca >"$WORK_DIR/api-ca"
        [ -s "$WORK_DIR/api-ca" ] || continue
        API_URL=${CONTEXT[FIELD_SERVER]%/}
        [ -n "${CONTEXT[FIELD_TLS_NAME]}" ] || return 0
        # curl takes the TLS server name only from the URL, so the real address is passed separately.
        host=${API_URL#https://}
        API_URL="https://${CONTEXT[FIELD_TLS_NAME]}:${host##*:}"
        API_CONNECT_FLAGS=(--connect-to "::${host%:*}:${host##*:}")
        return 0
    done
}

# Writes the response to $WORK_DIR/answer and prints the HTTP status.
# Arguments: PEM PATH [CURL_ARGUMENT...]
kubelet_api::request() {
    local status
    retry::reset
    while :; do
        status=$(kubelet_api::request_once "$@")
        if [ "$status" != 000 ] || ! retry::is_allowed; then
            break
        fi
    done
    printf %s "$status"
}

# Like kubelet_api::request, without retries.
# Arguments: PEM PATH [CURL_ARGUMENT...]
kubelet_api::request_once() {
    curl -q -s -m 3 -o "$WORK_DIR/answer" -w '%{http_code}' --cacert "$WORK_DIR/api-ca" --cert "$1" --key "$1" \
        "${API_CONNECT_FLAGS[@]}" "${@:3}" "$API_URL$2" 2>/dev/null || :
}

# Prints yes, rejected or unknown.
# Arguments: PEM
kubelet_api::test_certificate() {
    case $(kubelet_api::request "$1" "$IDENTITY_REVIEW_PATH" -H 'Content-Type: application/json' \
        -d "$IDENTITY_REVIEW") in
    200 | 201) echo yes ;;
    401) echo rejected ;;
    *) echo unknown ;;
    esac
}

# An API server whose only etcd member is down cannot read a Node, but still authenticates. That member's repair needs
# the kubelet.
# Arguments: PEM
kubelet_api::is_accepted_without_etcd() {
    ! curl -q -gfsk --noproxy '*' -m 3 -o /dev/null "$ETCD_READYZ_URL" &&
        [ "$(kubelet_api::test_certificate "$1")" = yes ]
}

# Succeeds if the certificate names this node and has not expired.
# Arguments: CERTIFICATE
kubelet_api::is_valid_node_certificate() {
    openssl x509 -in "$1" -noout -checkend 0 >/dev/null || return 1
    openssl x509 -in "$1" -noout -subject -nameopt RFC2253 >"$WORK_DIR/its-subject"
    grep -qxE "subject= ?CN=system:node:${NODE//./\\.},O=system:nodes" "$WORK_DIR/its-subject"
}

# Call immediately before the kubelet comes to depend on this certificate alone. Verifies that it can read its own Node
# from the server that the kubelet will use: a cluster-admin kubeconfig is regenerated from the bootstrap kubeconfig.
# Arguments: PEM
kubelet_api::verify_certificate() {
    local status shown=${1#"$ROOT"} answered
    if [ ! -e "$1" ] || ! x509::has_matching_key "$1" || ! kubelet_api::is_valid_node_certificate "$1"; then
        cpr::refuse "$shown does not contain a valid certificate and key for $NODE"
    fi
    if [ -e "$KUBELET_KUBECONFIG" ] && ! x509::contains_admin "$KUBELET_KUBECONFIG"; then
        kubelet_api::find_server "$KUBELET_KUBECONFIG" "$BOOTSTRAP_KUBECONFIG"
    else
        kubelet_api::find_server "$BOOTSTRAP_KUBECONFIG" "$KUBELET_KUBECONFIG"
    fi
    [ -n "$API_URL" ] || cpr::refuse "no kubeconfig on $NODE specifies an API server to test $shown against"
    status=$(kubelet_api::request "$1" "/api/v1/nodes/$NODE")
    case $status in
    200) ;;
    401 | 403 | 404)
        cpr::refuse "the API server does not accept the certificate in $shown as $NODE: HTTP $status for its own Node"
        ;;
    *)
        if platform::own_api_would_accept "$1" || kubelet_api::is_accepted_without_etcd "$1"; then
            return 0
        fi
        cpr::abort unknown "could not query the API server with $shown: HTTP $status"
        ;;
    esac
    answered=$(jq -r '.metadata.name // ""' "$WORK_DIR/answer" 2>/dev/null || :)
    [ "$answered" = "$NODE" ] || cpr::refuse "the server queried with $shown did not return Node $NODE"
}

# Verifies the credential that the plan depends on: the certificate or the bootstrap credential. `none`: a different
# check has already been made.
# Arguments: certificate|bootstrap|none
kubelet_api::verify_credential() {
    case $1 in
    certificate) kubelet_api::verify_certificate "$KUBELET_CERT" ;;
    bootstrap)
        ACCEPTED=missing
        ACCEPTED_DETAIL='the file does not exist'
        if [ -e "$BOOTSTRAP_KUBECONFIG" ]; then
            credentials::test "$BOOTSTRAP_KUBECONFIG"
        fi
        case $ACCEPTED in
        yes) ;;
        unknown) cpr::abort unknown "could not query the API with ${BOOTSTRAP_KUBECONFIG#"$ROOT"}: $ACCEPTED_DETAIL" ;;
        *) cpr::refuse "the API does not accept ${BOOTSTRAP_KUBECONFIG#"$ROOT"}: $ACCEPTED_DETAIL" ;;
        esac
        ;;
    none) ;;
    *) cpr::fail "'$1' is not a valid kubelet credential type" ;;
    esac
}
