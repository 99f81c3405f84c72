# Reads the claims of service account tokens.

# The subject of a bootstrap token.
BOOTSTRAP_ACCOUNT=system:serviceaccount:openshift-machine-config-operator:node-bootstrapper
# The output of token::read_claim.
declare CLAIM_VALUE

# Prints the payload of a JWT, never its signature. Prints nothing unless the token has three parts and a JSON header.
# Arguments: TOKEN
token::print_claims() {
    local header payload
    IFS=. read -r header payload _ <<<"$1"
    [[ $1 =~ ^eyJ[A-Za-z0-9_-]*\.[A-Za-z0-9_-]+\.[A-Za-z0-9_-]+$ ]] || return 0
    payload=${payload//-/+}
    payload=${payload//_//}
    while [ $((${#payload} % 4)) != 0 ]; do
        payload+='='
    done
    base64 -d <<<"$payload" 2>/dev/null || :
}

# Prints one of the claims on standard input.
# Supports only top-level strings and numbers, as the API server writes them. Starts no process, because every backup on
# a node has a token to check, and processes are expensive on a busy node.
# Arguments: NAME
token::print_claim() {
    local text CLAIM_VALUE
    IFS= read -rd '' text || :
    token::read_claim "$1" "$text"
    printf '%s' "$CLAIM_VALUE"
}

# Sets CLAIM_VALUE.
# Arguments: NAME CLAIMS
token::read_claim() {
    local pattern="\"$1\":(\"[^\"\\]{1,255}\"|[0-9]{1,12})"
    CLAIM_VALUE=''
    [[ $2 =~ $pattern ]] || return 0
    CLAIM_VALUE=${BASH_REMATCH[1]#\"}
    CLAIM_VALUE=${CLAIM_VALUE%\"}
}

# Does this kubeconfig contain a node-bootstrapper token with an expiration time, past or future?
# Arguments: FILE
token::is_temporary() {
    local token claims
    { grep -aoE 'eyJ[A-Za-z0-9_-]+\.eyJ[A-Za-z0-9_-]+\.[A-Za-z0-9_-]+' "$1" || :; } >"$WORK_DIR/its-tokens"
    while read -r token; do
        claims=$(token::print_claims "$token")
        [ "$(token::print_claim sub <<<"$claims")" = "$BOOTSTRAP_ACCOUNT" ] || continue
        if [ -n "$(token::print_claim exp <<<"$claims")" ]; then
            return 0
        fi
    done <"$WORK_DIR/its-tokens"
    return 1
}
