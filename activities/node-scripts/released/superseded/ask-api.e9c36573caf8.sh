# Queries the API server as the kubelet would, with a certificate and key in a single file.

reviews=/apis/authentication.k8s.io/v1/selfsubjectreviews
review='{"apiVersion":"authentication.k8s.io/v1","kind":"SelfSubjectReview"}'

# Reads the server and CA bundle for curl from the first kubeconfig that has both. Sets api_url (empty if none has),
# api_connect, and named (whether the kubelet's kubeconfig references its current certificate).
server_of() { # KUBECONFIG...
    local file host
    api_url='' api_connect=() named=no
    for file; do
        [ -e "$file" ] && read_form "$file" || continue
        if [ "$file" = "$kubeconfig" ] && [ "$root${form[cert_file]}" -ef "$current" ]; then named=yes; fi
        form_ca >"$work/api-ca"
        [ -s "$work/api-ca" ] || continue
        api_url=${form[server]%/}
        [ -n "${form[tls_name]}" ] || return 0
        # curl takes the TLS server name only from the URL, so the real address is passed separately.
        host=${api_url#https://}
        api_url="https://${form[tls_name]}:${host##*:}"
        api_connect=(--connect-to "::${host%:*}:${host##*:}")
        return 0
    done
}
ask_as() { # PEM PATH [CURL ARGUMENTS]; writes the response to $work/answer and prints the HTTP status
    local status
    first_try
    while :; do
        status=$(ask_once_as "$@")
        [ "$status" = 000 ] && once_more || break
    done
    printf %s "$status"
}
ask_once_as() {
    curl -q -s -m 3 -o "$work/answer" -w '%{http_code}' --cacert "$work/api-ca" --cert "$1" --key "$1" "${api_connect[@]}" "${@:3}" "$api_url$2" 2>/dev/null || :
}
accepts() { # PEM; prints yes, rejected or unknown
    case $(ask_as "$1" "$reviews" -H 'Content-Type: application/json' -d "$review") in
    200 | 201) echo yes ;;
    401) echo rejected ;;
    *) echo unknown ;;
    esac
}
is_own_and_valid() { # CERTIFICATE
    openssl x509 -in "$1" -noout -checkend 0 >/dev/null || return 1
    openssl x509 -in "$1" -noout -subject -nameopt RFC2253 >"$work/its-subject"
    grep -qxE "subject= ?CN=system:node:${node//./\\.},O=system:nodes" "$work/its-subject"
}

# A kubeadm master's kubelet may use only the API server that it starts itself, so after a reboot there is nothing to
# query. Succeeds if that is the case, and that server's CA has signed the certificate.
own_server_would_accept() { # PEM
    local own_server client_ca rc=0
    [ "$platform" = kubeadm ] || return 1
    find_own_server
    [ "$api_url" = "$own_server" ] || return 1
    curl -q -gsk --noproxy '*' -m 3 -o /dev/null "$own_server/livez" || rc=$?
    [ "$rc" = 7 ] && openssl verify -partial_chain -purpose sslclient -CAfile "$client_ca" "$1" >/dev/null 2>&1
}

# Call immediately before the kubelet comes to depend on this certificate alone. Verifies that it can read its own Node
# from the server that the kubelet will use: a cluster-admin kubeconfig is regenerated from the bootstrap kubeconfig.
prove_certificate() { # PEM
    local status shown=${1#"$root"} answered
    [ -e "$1" ] && holds_pair "$1" && is_own_and_valid "$1" || precondition "$shown does not contain a valid certificate and key for $node"
    if [ -e "$kubeconfig" ] && ! holds_admin "$kubeconfig"; then server_of "$kubeconfig" "$bootstrap"; else server_of "$bootstrap" "$kubeconfig"; fi
    [ -n "$api_url" ] || precondition "no kubeconfig on $node specifies an API server to test $shown against"
    status=$(ask_as "$1" "/api/v1/nodes/$node")
    case $status in
    200) ;;
    401 | 403 | 404) precondition "the API server does not accept the certificate in $shown as $node: HTTP $status for its own Node" ;;
    *)
        if own_server_would_accept "$1"; then return 0; fi
        end_with unknown "could not query the API server with $shown: HTTP $status" ;;
    esac
    answered=$(jq -r '.metadata.name // ""' "$work/answer" 2>/dev/null || :)
    [ "$answered" = "$node" ] || precondition "the server queried with $shown did not return Node $node"
}

# Verifies the credential that the plan depends on: the certificate or the bootstrap credential. `none`: a different
# check has already been made.
prove_means() { # certificate | bootstrap | none
    case $1 in
    certificate) prove_certificate "$current" ;;
    bootstrap)
        accepted=missing accepted_detail='the file does not exist'
        [ ! -e "$bootstrap" ] || ask_with "$bootstrap"
        case $accepted in
        yes) ;;
        unknown) end_with unknown "could not query the API with ${bootstrap#"$root"}: $accepted_detail" ;;
        *) precondition "the API does not accept ${bootstrap#"$root"}: $accepted_detail" ;;
        esac ;;
    none) ;;
    *) fail "'$1' is not a valid kubelet credential type" ;;
    esac
}
