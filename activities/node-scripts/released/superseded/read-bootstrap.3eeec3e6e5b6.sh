# read-bootstrap.sh NODE [SOURCE]: returns the inputs for a new bootstrap kubeconfig, and whether this run has already
# installed one. The server and CA come from the kubelet's kubeconfig or, if that is missing or must be removed, from
# SOURCE. Exactly this pair is tested against the API from the node. Read-only, takes no lock.
# uses: credentials bootstrap-origin
node=$1 source=$root${2:-/var/lib/kubelet/kubeconfig}
expect_node "$node"
case $source in
"$kubeconfig" | "$bootstrap") ;;
"$admin_kubeconfigs"/*.kubeconfig) [[ ${source#"$admin_kubeconfigs"/} != */* ]] || fail "'$2' is not a valid source for the server address" ;;
*) fail "'$2' is not a valid source for the server address" ;;
esac
[ -e "$source" ] || precondition "cannot read the server and its CA: ${source#"$root"} does not exist"
read_form "$source" || precondition "${source#"$root"} cannot be read: $unreadable"
form_ca >"$work/ca"
[ -s "$work/ca" ] || precondition "${source#"$root"} specifies no CA"
say server "${form[server]}"
say tlsServerName "${form[tls_name]}"
say ca "$(base64 -w0 <"$work/ca")"
say caSha256 "$(hash_of "$work/ca")"

# Verify that the server presents a certificate signed by this CA.
# The user is a placeholder: without one, kubectl prompts for a name.
cat >"$work/kubeconfig" <<YAML
apiVersion: v1
kind: Config
clusters: [{name: api, cluster: {server: "${form[server]}", certificate-authority: "$work/ca"${form[tls_name]:+, tls-server-name: "${form[tls_name]}"}}}]
contexts: [{name: api, context: {cluster: api, user: nobody}}]
current-context: api
users: [{name: nobody, user: {username: nobody, password: none}}]
YAML
proved=yes
timeout 8 "$kubectl" --kubeconfig="$work/kubeconfig" --request-timeout=6s get --raw /readyz >"$work/readyz" 2>&1 || proved=no
# A rejection (--anonymous-auth=false) still shows that TLS verification succeeded.
if [ "$proved" = no ] && grep -qE '\((Unauthorized|Forbidden)\)' "$work/readyz"; then proved=yes; fi
say proved "$proved"
say proofDetail "$(last_error "$work/readyz")"

# When the API's CA rotates, the machine-config operator updates this file too. The bundle keeps an earlier CA.
authorities() { awk '/BEGIN CERTIFICATE/ { text = "" } { text = text $0 } /END CERTIFICATE/ { print text }' "$1"; }
case $source in "$bootstrap") before=$run_dir/bootstrap-kubeconfig ;; *) before=$run_dir/kubeconfig ;; esac
if [ -e "$before" ] && read_form "$before"; then
    form_ca >"$work/ca-before"
    authorities "$work/ca" >"$work/authorities"
    authorities "$work/ca-before" >"$work/authorities-before"
    if grep -qxFf "$work/authorities-before" "$work/authorities"; then say caBefore "$(hash_of "$work/ca-before")"; fi
fi

present=$(hash_of "$bootstrap")
say sha256 "$present"
if is_ours "$bootstrap"; then say ours yes; else say ours no; fi
# The backup's hash, if at most the CA bundle has changed since.
if is_as_found; then say foundSha256 "$(hash_of "$kept_bootstrap")"; fi
if [ -e "$bootstrap" ] && read_form "$bootstrap"; then
    claims=$(claims_of "${form[token]}")
    expires=$(claim exp <<<"$claims")
    say expires "$expires"
    say subject "$(claim sub <<<"$claims")"
    say durable "$([ -n "$claims" ] && [ -z "$expires" ] && echo yes || echo no)"
    say bootstrapServer "${form[server]}"
    say bootstrapCaSha256 "$(form_ca_hash)"
    # A run only ever keeps a token. Any other credential is not tested, because it might be cluster-admin.
    accepted=unknown
    [ -z "$claims" ] || ask_with "$bootstrap"
    say accepted "$accepted"
fi
say now "$(date +%s)"
end ok
