# Issues the kubelet's client certificate from the CA on a kubeadm master. Needs `credentials`, but no API server. Uses
# openssl, because kubeadm's commands and their defaults differ between releases.

issuer_cert='' issuer_key=''
# Finds the CA that the kube-controller-manager signs kubelet certificates with. Sets issuer_cert, issuer_key,
# issuer_seconds to the lifetime of a new certificate, and signs_csrs to `no` if it is not configured to sign.
find_issuer() {
    local -A flag=() mounted=()
    read_manifest "$manifests/kube-controller-manager.yaml"
    on_host issuer_cert "${flag[cluster-signing-kubelet-client-cert-file]:-${flag[cluster-signing-cert-file]:-${flag[client-ca-file]:-/etc/kubernetes/pki/ca.crt}}}"
    on_host issuer_key "${flag[cluster-signing-kubelet-client-key-file]:-${flag[cluster-signing-key-file]:-/etc/kubernetes/pki/ca.key}}"
    signs_csrs=no
    [ -z "${flag[cluster-signing-kubelet-client-key-file]:-}${flag[cluster-signing-key-file]:-}" ] || signs_csrs=yes
    issuer_seconds=$((365 * 86400))
    if [[ ${flag[cluster-signing-duration]:-} =~ ^([1-9][0-9]{0,3})h ]]; then issuer_seconds=$((BASH_REMATCH[1] * 3600)); fi
}
# Sets issuer_state to `usable`, `external` (no key on this node), `expired` (within an hour) or `damaged`, and
# issuer_fault to the reason.
check_issuer() {
    find_issuer
    issuer_state=damaged
    if ! openssl x509 -in "$issuer_cert" -noout -pubkey >"$work/issuer-public" 2>/dev/null; then
        issuer_fault="${issuer_cert#"$root"} is missing or is not a certificate"
    elif ! openssl x509 -in "$issuer_cert" -noout -checkend 3600 >/dev/null; then
        issuer_state=expired issuer_fault="the CA certificate ${issuer_cert#"$root"} has expired, or expires within an hour"
    elif [ ! -e "$issuer_key" ]; then
        issuer_state=external issuer_fault="the CA is external: ${issuer_key#"$root"} does not exist"
    elif ! openssl pkey -in "$issuer_key" -passin pass: -pubout >"$work/issuer-key-public" 2>/dev/null ||
        ! cmp -s "$work/issuer-public" "$work/issuer-key-public"; then
        issuer_fault="${issuer_key#"$root"} is not the key of ${issuer_cert#"$root"}"
    else issuer_state=usable issuer_fault=''; fi
}

# Like the kube-controller-manager, backdates by five minutes for clock skew, and never outlasts the CA.
sign_kubelet_certificate() { # FILE: receives the certificate and its new key
    local now until ca_ends signing=$work/signing
    printf -v now '%(%s)T' -1
    ca_ends=$(openssl x509 -in "$issuer_cert" -noout -enddate)
    ca_ends=$(date -d "${ca_ends#*=}" +%s)
    until=$((now + issuer_seconds < ca_ends ? now + issuer_seconds : ca_ends))
    rm -rf "$signing"
    mkdir "$signing"
    : >"$signing/index"
    echo "1$(openssl rand -hex 16 | cut -c2-)" >"$signing/serial"
    printf '%s\n' '[req]' 'distinguished_name = subject' '[subject]' '[ca]' 'default_ca = cluster' \
        '[cluster]' "database = $signing/index" "serial = $signing/serial" "new_certs_dir = $signing" 'default_md = default' \
        'policy = names' 'x509_extensions = client' '[names]' 'organizationName = supplied' 'commonName = supplied' \
        '[client]' 'keyUsage = critical, digitalSignature' 'extendedKeyUsage = clientAuth' 'basicConstraints = critical, CA:FALSE' \
        >"$signing/openssl.cnf"
    openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out "$signing/key"
    openssl req -new -config "$signing/openssl.cnf" -key "$signing/key" -subj "/O=system:nodes/CN=system:node:$node" -out "$signing/request"
    openssl ca -batch -notext -config "$signing/openssl.cnf" -cert "$issuer_cert" -keyfile "$issuer_key" -in "$signing/request" \
        -startdate "$(printf '%(%y%m%d%H%M%S)TZ' $((now - 300)))" -enddate "$(printf '%(%y%m%d%H%M%S)TZ' "$until")" \
        -out "$signing/certificate" 2>"$signing/errors" || fail "could not sign the kubelet's certificate: $(last_error "$signing/errors")"
    cat "$signing/certificate" "$signing/key" >"$1"
}

# Sets kubelet_server and kubelet_tls_name, and writes the CA bundle to $work/authority. Keeps those in the kubelet's
# kubeconfig. If it is lost, uses this master's API server, as kubeadm does. Sets is_linked if nothing needs to change.
find_kubelet_endpoint() {
    local own_server client_ca path=${current#"$root"}
    kubelet_server='' kubelet_tls_name='' is_linked=no
    : >"$work/authority"
    if [ -e "$kubeconfig" ] && read_form "$kubeconfig"; then
        kubelet_server=${form[server]} kubelet_tls_name=${form[tls_name]}
        form_ca >"$work/authority"
        if [ -n "$kubelet_server" ] && [ -s "$work/authority" ] &&
            [ "${form[cert_file]} ${form[key_file]} ${form[cert_data]}${form[token]}${form[token_file]}${form[other]}" = "$path $path " ]; then is_linked=yes; fi
    fi
    find_own_server
    : "${kubelet_server:=$own_server}"
    [ -s "$work/authority" ] || cat "$client_ca" >"$work/authority" 2>/dev/null || :
}
# Sets linked_kubeconfig to the contents of a kubeconfig that references the current certificate, or to empty if the
# kubelet's already does.
render_kubeconfig() {
    local path=${current#"$root"}
    linked_kubeconfig=''
    find_kubelet_endpoint
    [ "$is_linked" = no ] || return 0
    [ -n "$kubelet_server" ] && [ -s "$work/authority" ] || precondition "neither ${kubeconfig#"$root"} nor ${api_manifest#"$root"} specifies an API server and its CA"
    printf -v linked_kubeconfig '%s\n' 'apiVersion: v1' 'kind: Config' 'clusters:' '- cluster:' \
        "    certificate-authority-data: $(base64 -w0 <"$work/authority")" "    server: $kubelet_server" ${kubelet_tls_name:+"    tls-server-name: $kubelet_tls_name"} \
        '  name: default-cluster' 'contexts:' '- context:' '    cluster: default-cluster' '    user: default-auth' '  name: default-context' \
        'current-context: default-context' 'users:' '- name: default-auth' '  user:' "    client-certificate: $path" "    client-key: $path"
}

# Installs a new certificate as kubelet-client-TIME.pem, links kubelet-client-current.pem to it, and makes the kubeconfig
# reference that symlink, so that rotation works. Issues once per run, and sets changed. Does not restart the kubelet.
# Call under the lock, with `node` set, after backing up the kubeconfig.
issue_kubelet_certificate() { # [CHECK]: a function that receives the new certificate and kubeconfig before any change
    local place='' next=$kubeconfig record=$run_dir/issued-for-kubelet
    changed=no
    render_kubeconfig
    if [ -n "$linked_kubeconfig" ]; then next=$work/next-kubeconfig; printf %s "$linked_kubeconfig" >"$next"; fi
    if [ -e "$record" ]; then place=$pki/$(<"$record"); fi
    if [ ! -f "$place" ] || ! holds_pair "$place" || ! openssl x509 -in "$place" -noout -checkend 0 >/dev/null; then
        check_issuer
        [ "$issuer_state" = usable ] || precondition "cannot issue a certificate for the kubelet: $issuer_fault"
        sign_kubelet_certificate "$work/issued.pem"
        "${1:-:}" "$work/issued.pem" "$next"
        unbegun=''
        while printf -v place '%s/kubelet-client-%(%Y-%m-%d-%H-%M-%S)T.pem' "$pki" -1; [ -e "$place" ]; do sleep 1; done
        mkdir -p "$pki" "$run_dir"
        write_file "$record" "${place##*/}"
        write_file "$place" "$(<"$work/issued.pem")"$'\n'
        note "issued ${place#"$root"} from ${issuer_cert#"$root"}"
    fi
    if [ ! -L "$current" ] || [ ! "$current" -ef "$place" ]; then link_current "$place" issue; changed=yes; fi
    if [ -n "$linked_kubeconfig" ]; then
        write_file "$kubeconfig" "$linked_kubeconfig"
        note "${kubeconfig#"$root"} now references ${current#"$root"}"
        changed=yes
    fi
}

# For observe-kubelet.sh. The CA is inspected only if the kubelet may need a certificate.
say_issuer() { # NEEDED
    [ -e "$api_manifest" ] || return 0
    find_issuer
    say signsCsrs "$signs_csrs"
    [ "$1" = yes ] || return 0
    check_issuer
    find_kubelet_endpoint
    say issuer.state "$issuer_state"
    say issuer.fault "$issuer_fault"
    say issuer.path "${issuer_cert#"$root"}"
    say issuer.sha256 "$(hash_of "$issuer_cert")"
    say issuer.server "$kubelet_server"
    say issuer.caSha256 "$(hash_of "$work/authority")"
    say issuer.kubeconfigSha256 "$(hash_of "$kubeconfig")"
}
