# For observe-kubelet.sh: the kubelet's credentials, and the identity that the API server gives them. Observations never
# authenticate as cluster-admin: a file with an admin or unreadable credential is described but never used.
# uses: kubelet-client-files

# Why a credential is not used.
declare SKIP_REASON
# The names of the requests to send together.
declare REQUEST_BATCH
# The cache and the output of kubelet::extract_ca.
declare -A CA_CACHE=()
declare CA_FILE CA_HASH

# Succeeds if the file may contain cluster-admin, and sets SKIP_REASON.
# Arguments: FILE
kubelet::file_may_be_admin() {
    if [ ! -f "$1" ] || ! x509::contains_admin "$1"; then
        return 1
    fi
    SKIP_REASON="it contains ${ADMIN_FINDING/a credential of system:masters/cluster-admin}, which is never used for checks"
}

# The same, including the certificate that it references.
# Arguments: KUBECONFIG
kubelet::kubeconfig_may_be_admin() {
    local certificate
    if kubelet::file_may_be_admin "$1"; then
        return 0
    fi
    [ -f "$1" ] || return 1
    if ! kubeconfig::read "$1"; then
        SKIP_REASON=$KUBECONFIG_ERROR
        return 0
    fi
    certificate=${CONTEXT[FIELD_CERT_FILE]}
    case $certificate in
    /*) certificate=$ROOT$certificate ;;
    *) certificate=${1%/*}/$certificate ;;
    esac
    kubelet::file_may_be_admin "$certificate"
}

# Adds the request to the batch if curl can reproduce this kubeconfig and no credential can be cluster-admin.
# Inconclusive requests are retried below with kubectl.
# The credential is that of CONTEXT.
# Arguments: NAME PATH JSON
kubelet::queue_request() {
    local credential
    if [ "$ADMIN_CERTS" != none ] ||
        [ -n "${CONTEXT[FIELD_TLS_NAME]}${CONTEXT[FIELD_TOKEN_FILE]}${CONTEXT[FIELD_OTHER]}" ]; then
        return 0
    fi
    if [[ ${CONTEXT[FIELD_SERVER]} == *[\"\\]* ]]; then
        return 0
    fi
    if [ -n "${CONTEXT[FIELD_CERT_DATA]}" ] && [ -n "$CONTEXT_KEY_DATA" ] &&
        [ -z "${CONTEXT[FIELD_CERT_FILE]}${CONTEXT[FIELD_TOKEN]}" ]; then
        # kubelet::report_kubeconfig has just written the certificate to this file.
        file::read "$WORK_DIR/embedded"
        {
            printf '%s\n' "$FILE_TEXT"
            base64 -d <<<"$CONTEXT_KEY_DATA" || return 0
        } >"$WORK_DIR/$1.pem"
        credential=("cert = \"$WORK_DIR/$1.pem\"" "key = \"$WORK_DIR/$1.pem\"")
    elif [ -n "${CONTEXT[FIELD_CERT_FILE]}" ] && [ -z "${CONTEXT[FIELD_CERT_DATA]}${CONTEXT[FIELD_TOKEN]}" ]; then
        # The certificate must be one of those already scanned.
        if [ "$USES_CURRENT_CERT" != yes ] || [ "${CONTEXT[FIELD_KEY_FILE]}" != "${CONTEXT[FIELD_CERT_FILE]}" ] ||
            [ -z "${CERT_EXPIRY[${CURRENT_CERT_FILE:-none}]:-}" ]; then
            return 0
        fi
        credential=("cert = \"$KUBELET_CERT\"" "key = \"$KUBELET_CERT\"")
    elif [ -z "${CONTEXT[FIELD_CERT_FILE]}${CONTEXT[FIELD_CERT_DATA]}" ] &&
        [[ ${CONTEXT[FIELD_TOKEN]} =~ ^[A-Za-z0-9._-]+$ ]]; then
        credential=("header = \"Authorization: Bearer ${CONTEXT[FIELD_TOKEN]}\"")
    else
        return 0
    fi
    kubelet::extract_ca
    if [ "$CA_HASH" = missing ]; then
        return 0
    fi
    http::queue "$1" "${CONTEXT[FIELD_SERVER]%/}$2" "cacert = \"$CA_FILE\"" "${credential[@]}" "max-time = $((4 * TIMEOUT_FACTOR))" \
        'header = "Content-Type: application/json"' "data = \"${3//\"/\\\"}\""
    REQUEST_BATCH+=("$1")
}

# Sets CA_FILE to a file with the CA bundle of CONTEXT, and CA_HASH. Both kubeconfigs usually have the same bundle.
kubelet::extract_ca() {
    local key="${CONTEXT[FIELD_CA_DATA]} ${CONTEXT[FIELD_CA_FILE]}"
    if [ -z "${CA_CACHE[$key]:-}" ]; then
        CA_FILE=$WORK_DIR/ca.${#CA_CACHE[@]}
        kubeconfig::print_ca >"$CA_FILE"
        CA_HASH=missing
        if [ -s "$CA_FILE" ]; then
            read -r CA_HASH _ < <(exec sha256sum <"$CA_FILE")
        fi
        CA_CACHE[$key]="$CA_HASH $CA_FILE"
    fi
    CA_HASH=${CA_CACHE[$key]%% *}
    CA_FILE=${CA_CACHE[$key]#* }
}

# Sets IDENTITY_NAME and IDENTITY_GROUPS from a SelfSubjectReview, without jq, which the node may lack.
# Arguments: JSON
kubelet::parse_identity() {
    local name='"username": *"([^"\\]+)"' groups='"groups": *\[([^]\\]*)\]'
    if [[ $1 =~ $groups ]]; then
        IDENTITY_GROUPS=${BASH_REMATCH[1]//[\" $'\t\n']/}
        IDENTITY_GROUPS=${IDENTITY_GROUPS//,/$'\n'}
    elif [[ $1 == *'"groups"'* ]]; then
        # Unreadable groups could include system:masters, so the identity stays unknown.
        return 0
    fi
    if [[ $1 =~ $name ]]; then
        IDENTITY_NAME=${BASH_REMATCH[1]}
    fi
}

# Sets the IDENTITY variables. Call after `http::read_response who`.
kubelet::read_identity() {
    IDENTITY_ACCEPTED=unknown
    IDENTITY_DETAIL=''
    API_UNREACHABLE=no
    IDENTITY_NAME=''
    IDENTITY_GROUPS=''
    case "$HTTP_STATUS $CURL_EXIT_CODE" in
    20[01]' 0')
        kubelet::parse_identity "$HTTP_BODY"
        if [ "$IDENTITY_NAME" = "system:node:$NODE" ]; then
            IDENTITY_ACCEPTED=yes
            IDENTITY_DETAIL=yes
            return
        fi
        ;;
    '401 0')
        IDENTITY_ACCEPTED=rejected
        IDENTITY_DETAIL=Unauthorized
        return
        ;;
    '000 28')
        IDENTITY_DETAIL='no response within 4 s'
        API_UNREACHABLE=yes
        return
        ;;
    esac
    if [ "$USES_CURRENT_CERT" = missing ]; then
        IDENTITY_DETAIL="unable to read client-cert ${KUBELET_CERT#"$ROOT"}"
    elif kubelet::kubeconfig_may_be_admin "$KUBELET_KUBECONFIG"; then
        IDENTITY_DETAIL=$SKIP_REASON
        IDENTITY_NAME=''
        IDENTITY_GROUPS=''
    else
        kubelet::read_identity_with_kubectl "$KUBELET_KUBECONFIG"
    fi
}

# Sets the IDENTITY variables for this kubeconfig.
# Arguments: FILE
kubelet::read_identity_with_kubectl() {
    local exit_code
    IDENTITY_ACCEPTED=unknown
    IDENTITY_NAME=''
    IDENTITY_GROUPS=''
    retry::reset
    while :; do
        exit_code=0
        timeout 6 "$KUBECTL" --kubeconfig="$1" --request-timeout=4s create --raw "$IDENTITY_REVIEW_PATH" -f - \
            <<<"$IDENTITY_REVIEW" >"$WORK_DIR/who" 2>"$WORK_DIR/why" || exit_code=$?
        if [ "$exit_code" = 0 ] || ! retry::is_dropped_connection "$(tail -n1 "$WORK_DIR/why")" ||
            ! retry::is_allowed; then
            break
        fi
    done
    if [ "$exit_code" = 0 ]; then
        kubelet::parse_identity "$(<"$WORK_DIR/who")"
    fi
    if [ -n "$IDENTITY_NAME" ]; then
        IDENTITY_ACCEPTED=yes
        IDENTITY_DETAIL=yes
        return
    fi
    IDENTITY_DETAIL="exit code $exit_code: $(tail -n1 "$WORK_DIR/why" | cut -c1-200)"
    if grep -qE 'Unauthorized|must be logged in' "$WORK_DIR/why"; then
        IDENTITY_ACCEPTED=rejected
        IDENTITY_DETAIL=Unauthorized
    elif grep -q 'no route to host' "$WORK_DIR/why"; then
        API_UNREACHABLE=yes
    fi
}

# Can the bootstrap kubeconfig create CSRs? Sets ACCEPTED and ACCEPTED_DETAIL.
kubelet::test_bootstrap() {
    ACCEPTED=unknown
    ACCEPTED_DETAIL='the file does not exist'
    [ -e "$BOOTSTRAP_KUBECONFIG" ] || return 0
    http::read_response may
    if [ "$CURL_EXIT_CODE" = 0 ] && credentials::parse_access_review "$HTTP_STATUS" "$HTTP_BODY"; then
        return 0
    fi
    if [ "$CURL_EXIT_CODE" = 28 ]; then
        ACCEPTED_DETAIL='no response within 4 s'
        return 0
    fi
    if kubelet::kubeconfig_may_be_admin "$BOOTSTRAP_KUBECONFIG"; then
        ACCEPTED_DETAIL=$SKIP_REASON
    else
        credentials::test "$BOOTSTRAP_KUBECONFIG"
    fi
}

# The admin kubeconfigs that the platform keeps on every master. Reported only if the kubelet has lost its own identity.
# The step that installs one tests it immediately beforehand.
# Arguments: NAME PREFIX
kubelet::report_admin_kubeconfig() {
    local file=$ADMIN_KUBECONFIG_DIR/$1.kubeconfig
    [ -e "$file" ] || return 0
    kubelet::report_kubeconfig "$2" "$file"
    cpr::report "$2.path" "${file#"$ROOT"}"
}

# Reports a kubeconfig's structure, never its secrets.
# Arguments: PREFIX FILE
kubelet::report_kubeconfig() {
    local claims CLAIM_VALUE
    if [ ! -e "$2" ]; then
        cpr::report "$1.state" missing
        return
    fi
    kubelet_files::report_hash "$1.sha256" "$2"
    if ! kubeconfig::read "$2"; then
        CONTEXT=()
        cpr::report "$1.state" unreadable
        cpr::report "$1.detail" "$KUBECONFIG_ERROR"
        return
    fi
    kubelet::extract_ca
    cpr::report "$1.state" present
    cpr::report "$1.server" "${CONTEXT[FIELD_SERVER]}"
    cpr::report "$1.caSha256" "$CA_HASH"
    cpr::report "$1.tlsServerName" "${CONTEXT[FIELD_TLS_NAME]}"
    cpr::report "$1.certificatePath" "${CONTEXT[FIELD_CERT_FILE]}"
    cpr::report "$1.keyPath" "${CONTEXT[FIELD_KEY_FILE]}"
    if [ -n "${CONTEXT[FIELD_CERT_DATA]}" ]; then
        { base64 -d <<<"${CONTEXT[FIELD_CERT_DATA]}" || :; } >"$WORK_DIR/embedded" 2>/dev/null
        kubelet_files::read_first_pem "$WORK_DIR/embedded" || FIRST_PEM=unreadable
        cpr::report "$1.embeddedPem" "$FIRST_PEM"
    fi
    if [ -n "${CONTEXT[FIELD_TOKEN]}" ]; then
        cpr::report "$1.token" yes
        claims=$(token::print_claims "${CONTEXT[FIELD_TOKEN]}")
        token::read_claim sub "$claims"
        cpr::report "$1.tokenSubject" "$CLAIM_VALUE"
        token::read_claim exp "$claims"
        cpr::report "$1.tokenExpires" "$CLAIM_VALUE"
    fi
    if [ -n "${CONTEXT[FIELD_TOKEN_FILE]}" ]; then
        cpr::report "$1.token" file
    fi
    if [ -n "${CONTEXT[FIELD_OTHER]}" ]; then
        cpr::report "$1.other" yes
    fi
}
