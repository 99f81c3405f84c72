# await-certificate.sh NODE KIND KNOWN SECONDS: reports the kubelet's start time and certificates. KIND is `client` or
# `serving`. Waits up to SECONDS for a valid certificate whose serial number is not KNOWN, which avoids polling the API
# server. With SECONDS 0, also reports whether a kubelet without a certificate can request one.
# Read-only, takes no lock. Returns a certificate, serial numbers and times, never a key.
# uses: kubelet-api

NODE=$1
KIND=$2
KNOWN=$3
seconds=$4
cpr::expect_node "$NODE"
[[ $seconds =~ ^[0-9]{1,2}$ ]] || cpr::fail "'$seconds' is not a valid timeout"
if [ ! -e "$KUBELET_CERT" ]; then
    platform::follow_embedded_certificate
fi
case $KIND in
client) CERT_FILE=$KUBELET_CERT ;;
serving) CERT_FILE=$KUBELET_PKI/kubelet-server-current.pem ;;
*) cpr::fail "'$KIND' is not a valid certificate kind" ;;
esac
cpr::report nodeTime "$(clock::iso)"

# Prints the certificate's serial number, or `none`.
# Arguments: FILE
print_serial() {
    openssl x509 -in "$1" -noout -serial 2>/dev/null || echo none
}

# Without a valid serving certificate, a kubelet closes every connection before responding.
kubelet_serves_tls() {
    local address
    # On bare metal, vSphere, OpenStack and Nutanix, the kubelet listens only on the node's address.
    read -r _ _ _ address _ < <(exec ss -Hltn 'sport = :10250') || return 1
    case $address in
    '*:'* | 0.0.0.0:*) address=127.0.0.1:10250 ;;
    '[::]:'*) address='[::1]:10250' ;;
    esac
    [ "$(curl -q -gsk --noproxy '*' -m 3 -o /dev/null -w '%{http_code}' "https://$address/healthz" \
        2>/dev/null || :)" != 000 ]
}

# Succeeds once the awaited certificate is in use.
has_new_certificate() {
    openssl x509 -in "$CERT_FILE" -noout -checkend 0 >/dev/null 2>&1 || return 1
    if [ "$(print_serial "$CERT_FILE")" = "$KNOWN" ]; then
        return 1
    fi
    [ "$KIND" = client ] || kubelet_serves_tls
}

until [ "$SECONDS" -ge "$seconds" ] || has_new_certificate; do
    sleep 0.25
done

# systemd waits several seconds before restarting a kubelet that exited.
for _ in {1..60}; do
    node::read_kubelet_settings
    case $KUBELET_PROPERTIES in
    *ActiveState=activating*) sleep 0.25 ;;
    *) break ;;
    esac
done
cpr::report unit "$KUBELET_PROPERTIES"
cpr::report clientSerial "$(print_serial "$KUBELET_CERT")"
cpr::report clientPem "$(openssl x509 -in "$KUBELET_CERT" 2>/dev/null || :)"
cpr::report servingSerial "$(print_serial "$KUBELET_PKI/kubelet-server-current.pem")"
cpr::report serves "$(cpr::yes_no kubelet_serves_tls)"
# The kubelet submits CSRs with its bootstrap credential. If the API rejects that credential, a CSR in the node's name
# came from another client.
if [ "$KIND" = client ] && [ "$seconds" = 0 ] &&
    ! openssl x509 -in "$KUBELET_CERT" -noout -checkend 0 >/dev/null 2>&1; then
    ACCEPTED=missing
    ACCEPTED_DETAIL='the file does not exist'
    if [ -e "$BOOTSTRAP_KUBECONFIG" ]; then
        credentials::test "$BOOTSTRAP_KUBECONFIG"
    fi
    cpr::report bootstrap "$ACCEPTED"
    cpr::report bootstrap.detail "$ACCEPTED_DETAIL"
fi
cpr::finish ok
