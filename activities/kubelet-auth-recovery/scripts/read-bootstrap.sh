# read-bootstrap.sh NODE [SOURCE]: returns the inputs for a new bootstrap kubeconfig, and whether this run has already
# installed one. The server and CA come from the kubelet's kubeconfig or, if that is missing or must be removed, from
# SOURCE. Exactly this pair is tested against the API from the node. Read-only, takes no lock.
# uses: bootstrap-origin

NODE=$1
source=$ROOT${2:-/var/lib/kubelet/kubeconfig}
cpr::expect_node "$NODE"
case $source in
"$KUBELET_KUBECONFIG" | "$BOOTSTRAP_KUBECONFIG") ;;
"$ADMIN_KUBECONFIG_DIR"/*.kubeconfig)
    if [[ ${source#"$ADMIN_KUBECONFIG_DIR"/} == */* ]]; then
        cpr::fail "'$2' is not a valid source for the server address"
    fi
    ;;
*) cpr::fail "'$2' is not a valid source for the server address" ;;
esac
[ -e "$source" ] || cpr::refuse "cannot read the server and its CA: ${source#"$ROOT"} does not exist"
kubeconfig::read "$source" || cpr::refuse "${source#"$ROOT"} cannot be read: $KUBECONFIG_ERROR"
kubeconfig::print_ca >"$WORK_DIR/ca"
[ -s "$WORK_DIR/ca" ] || cpr::refuse "${source#"$ROOT"} specifies no CA"
cpr::report server "${CONTEXT[FIELD_SERVER]}"
cpr::report tlsServerName "${CONTEXT[FIELD_TLS_NAME]}"
cpr::report ca "$(base64 -w0 <"$WORK_DIR/ca")"
cpr::report caSha256 "$(file::sha256 "$WORK_DIR/ca")"

# Verify that the server presents a certificate signed by this CA.
# The user is a placeholder: without one, kubectl prompts for a name.
cat >"$WORK_DIR/kubeconfig" <<YAML
apiVersion: v1
kind: Config
clusters: [{name: api, cluster: {server: "${CONTEXT[FIELD_SERVER]}", certificate-authority: "$WORK_DIR/ca"${CONTEXT[FIELD_TLS_NAME]:+, tls-server-name: "${CONTEXT[FIELD_TLS_NAME]}"}}}]
contexts: [{name: api, context: {cluster: api, user: nobody}}]
current-context: api
users: [{name: nobody, user: {username: nobody, password: none}}]
YAML
verified=yes
timeout 8 "$KUBECTL" --kubeconfig="$WORK_DIR/kubeconfig" --request-timeout=6s get --raw /readyz \
    >"$WORK_DIR/readyz" 2>&1 || verified=no
# A rejection (--anonymous-auth=false) still shows that TLS verification succeeded.
if [ "$verified" = no ] && grep -qE '\((Unauthorized|Forbidden)\)' "$WORK_DIR/readyz"; then
    verified=yes
fi
cpr::report proved "$verified"
cpr::report proofDetail "$(cpr::last_error "$WORK_DIR/readyz")"

# Prints each certificate in a bundle as one line.
# Arguments: FILE
list_certificates() {
    awk '/BEGIN CERTIFICATE/ { text = "" } { text = text $0 } /END CERTIFICATE/ { print text }' "$1"
}

# When the API's CA rotates, the machine-config operator updates this file too. The bundle keeps an earlier CA.
case $source in
"$BOOTSTRAP_KUBECONFIG") before=$RUN_DIR/bootstrap-kubeconfig ;;
*) before=$RUN_DIR/kubeconfig ;;
esac
if [ -e "$before" ] && kubeconfig::read "$before"; then
    kubeconfig::print_ca >"$WORK_DIR/ca-before"
    list_certificates "$WORK_DIR/ca" >"$WORK_DIR/authorities"
    list_certificates "$WORK_DIR/ca-before" >"$WORK_DIR/authorities-before"
    if grep -qxFf "$WORK_DIR/authorities-before" "$WORK_DIR/authorities"; then
        cpr::report caBefore "$(file::sha256 "$WORK_DIR/ca-before")"
    fi
fi

present=$(file::sha256 "$BOOTSTRAP_KUBECONFIG")
cpr::report sha256 "$present"
if bootstrap::is_from_this_run "$BOOTSTRAP_KUBECONFIG"; then
    cpr::report ours yes
else
    cpr::report ours no
fi
# The backup's hash, if at most the CA bundle has changed since.
if bootstrap::matches_backup; then
    cpr::report foundSha256 "$(file::sha256 "$BOOTSTRAP_BACKUP")"
fi
if [ -e "$BOOTSTRAP_KUBECONFIG" ] && kubeconfig::read "$BOOTSTRAP_KUBECONFIG"; then
    claims=$(token::print_claims "${CONTEXT[FIELD_TOKEN]}")
    expires=$(token::print_claim exp <<<"$claims")
    cpr::report expires "$expires"
    cpr::report subject "$(token::print_claim sub <<<"$claims")"
    if [ -n "$claims" ] && [ -z "$expires" ]; then
        cpr::report durable yes
    else
        cpr::report durable no
    fi
    cpr::report bootstrapServer "${CONTEXT[FIELD_SERVER]}"
    cpr::report bootstrapCaSha256 "$(kubeconfig::ca_hash)"
    # A run only ever keeps a token. Any other credential is not tested, because it might be cluster-admin.
    ACCEPTED=unknown
    if [ -n "$claims" ]; then
        credentials::test "$BOOTSTRAP_KUBECONFIG"
    fi
    cpr::report accepted "$ACCEPTED"
fi
cpr::report now "$(date +%s)"
cpr::finish ok
