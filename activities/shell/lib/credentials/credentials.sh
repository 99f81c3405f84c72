# Tests a kubeconfig against the API server.
# uses: x509 kubeconfig tokens

# Whether the API server accepted the last credential tested (yes, rejected, forbidden, missing, unknown), and why.
declare ACCEPTED ACCEPTED_DETAIL
# The attempts at the current request.
declare RETRY_COUNT RETRY_STARTED_AT
# The request that checks whether the caller can create CSRs.
ACCESS_REVIEW_PATH=/apis/authorization.k8s.io/v1/selfsubjectaccessreviews
ACCESS_REVIEW='{"apiVersion":"authorization.k8s.io/v1","kind":"SelfSubjectAccessReview","spec":{"resourceAttributes":{'
ACCESS_REVIEW+='"group":"certificates.k8s.io","resource":"certificatesigningrequests","verb":"create"}}}'

# Call before a request. Endpoints occasionally drop connections, so it is tried up to three times within three seconds.
# A request that hung is not retried.
retry::reset() {
    RETRY_COUNT=1
    RETRY_STARTED_AT=$SECONDS
}

# Succeeds if another attempt is allowed, and counts it.
retry::is_allowed() {
    if ((RETRY_COUNT >= 3 || SECONDS - RETRY_STARTED_AT >= 3)); then
        return 1
    fi
    RETRY_COUNT=$((RETRY_COUNT + 1))
}

# Succeeds if kubectl's error is about the connection.
# Arguments: MESSAGE
retry::is_dropped_connection() {
    [[ $1 =~ onnection|EOF|TLS\ handshake ]]
}

# Interprets the response to ACCESS_REVIEW. Sets ACCEPTED and ACCEPTED_DETAIL, or returns 1 if it is inconclusive.
# Arguments: HTTP_STATUS BODY
credentials::parse_access_review() {
    case $1:${2//[[:space:]]/} in
    20[01]:*'"allowed":true'*)
        ACCEPTED=yes
        ACCEPTED_DETAIL=yes
        ;;
    20[01]:*'"allowed":false'*)
        ACCEPTED=forbidden
        ACCEPTED_DETAIL='may not create certificate signing requests'
        ;;
    401:*)
        ACCEPTED=rejected
        ACCEPTED_DETAIL=Unauthorized
        ;;
    *) return 1 ;;
    esac
}

# Like credentials::test, but returns 1 if inconclusive.
# For a plain kubeconfig with a token. The token is passed in a file in /run, never as an argument.
# Arguments: FILE
credentials::test_with_curl() {
    local status CONTEXT=('' '' '' '' '' '' '' '' '' '')
    if ! kubeconfig::read_simple "$1" ||
        [ -n "${CONTEXT[FIELD_TLS_NAME]}${CONTEXT[FIELD_CERT_FILE]}${CONTEXT[FIELD_CERT_DATA]}" ] ||
        ! [[ ${CONTEXT[FIELD_TOKEN]} =~ ^[A-Za-z0-9._-]+$ ]]; then
        return 1
    fi
    kubeconfig::print_ca >"$WORK_DIR/asked-ca"
    [ -s "$WORK_DIR/asked-ca" ] || return 1
    printf '%s\n' silent "max-time = $((4 * TIMEOUT_FACTOR))" "url = \"${CONTEXT[FIELD_SERVER]%/}$ACCESS_REVIEW_PATH\"" \
        "cacert = \"$WORK_DIR/asked-ca\"" \
        "header = \"Authorization: Bearer ${CONTEXT[FIELD_TOKEN]}\"" 'header = "Content-Type: application/json"' \
        "data = \"${ACCESS_REVIEW//\"/\\\"}\"" \
        "output = \"$WORK_DIR/asked\"" 'write-out = "%{http_code}"' >"$WORK_DIR/asking"
    : >"$WORK_DIR/asked"
    status=$(exec curl -q -K "$WORK_DIR/asking" 2>/dev/null) || {
        [ $? = 28 ] || return 1
        ACCEPTED=unknown
        ACCEPTED_DETAIL='no response within 4 s'
        return 0
    }
    credentials::parse_access_review "$status" "$(<"$WORK_DIR/asked")"
}

# Can this kubeconfig create CSRs? Queries with the kubeconfig itself, and sets ACCEPTED and ACCEPTED_DETAIL.
# Uses a raw POST, because `auth can-i` runs API discovery and leaves a cache behind.
# Arguments: FILE
credentials::test() {
    local answer exit_code
    if credentials::test_with_curl "$1"; then
        return 0
    fi
    retry::reset
    while :; do
        exit_code=0
        answer=$(timeout 6 "$KUBECTL" --kubeconfig="$1" --request-timeout=4s create --raw "$ACCESS_REVIEW_PATH" -f - \
            2>&1 <<<"$ACCESS_REVIEW") || exit_code=$?
        if [ "$exit_code" = 0 ] || ! retry::is_dropped_connection "$answer" || ! retry::is_allowed; then
            break
        fi
    done
    case "${answer//[[:space:]]/}" in
    *'"allowed":true'*)
        ACCEPTED=yes
        ACCEPTED_DETAIL=yes
        ;;
    *'"allowed":false'*)
        ACCEPTED=forbidden
        ACCEPTED_DETAIL='may not create certificate signing requests'
        ;;
    *Unauthorized* | *mustbeloggedin*)
        ACCEPTED=rejected
        ACCEPTED_DETAIL=Unauthorized
        ;;
    *orbidden*)
        ACCEPTED=forbidden
        ACCEPTED_DETAIL=Forbidden
        ;;
    *)
        ACCEPTED=unknown
        ACCEPTED_DETAIL="exit code $exit_code: $(tail -n1 <<<"$answer" | cut -c1-200)"
        ;;
    esac
}
