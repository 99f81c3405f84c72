# await-certificate.sh NODE KIND KNOWN SECONDS: reports the kubelet's start time and certificates. KIND is `client` or
# `serving`. Waits up to SECONDS for a valid certificate whose serial number is not KNOWN, which avoids polling the API
# server. With SECONDS 0, also reports whether a kubelet without a certificate can request one.
# Read-only, takes no lock. Returns a certificate, serial numbers and times, never a key.
# uses: credentials ask-api
node=$1 kind=$2 known=$3 seconds=$4
expect_node "$node"
[[ $seconds =~ ^[0-9]{1,2}$ ]] || fail "'$seconds' is not a valid timeout"
[ -e "$current" ] || follow_embedded_certificate
case $kind in
client) file=$current ;;
serving) file=$pki/kubelet-server-current.pem ;;
*) fail "'$kind' is not a valid certificate kind" ;;
esac
say nodeTime "$(date -u +%FT%T.%3NZ)"

serial_of() { # FILE
    openssl x509 -in "$1" -noout -serial 2>/dev/null || echo none
}
# Without a valid serving certificate, a kubelet closes every connection before responding.
serves() {
    local address
    # On bare metal, vSphere, OpenStack and Nutanix, the kubelet listens only on the node's address.
    read -r _ _ _ address _ < <(exec ss -Hltn 'sport = :10250') || return 1
    case $address in '*:'* | 0.0.0.0:*) address=127.0.0.1:10250 ;; '[::]:'*) address='[::1]:10250' ;; esac
    [ "$(curl -q -gsk --noproxy '*' -m 3 -o /dev/null -w '%{http_code}' "https://$address/healthz" 2>/dev/null || :)" != 000 ]
}
has_come() {
    openssl x509 -in "$file" -noout -checkend 0 >/dev/null 2>&1 || return 1
    [ "$(serial_of "$file")" != "$known" ] || return 1
    [ "$kind" = client ] || serves
}
until [ "$SECONDS" -ge "$seconds" ] || has_come; do sleep 0.25; done

# systemd waits several seconds before restarting a kubelet that exited.
for _ in {1..60}; do
    own_name
    case $unit in *ActiveState=activating*) sleep 0.25 ;; *) break ;; esac
done
say unit "$unit"
say clientSerial "$(serial_of "$current")"
say clientPem "$(openssl x509 -in "$current" 2>/dev/null || :)"
say servingSerial "$(serial_of "$pki/kubelet-server-current.pem")"
say serves "$(serves && echo yes || echo no)"
# The kubelet submits CSRs with its bootstrap credential. If the API rejects that credential, a CSR in the node's name
# came from another client.
if [ "$kind" = client ] && [ "$seconds" = 0 ] && ! openssl x509 -in "$current" -noout -checkend 0 >/dev/null 2>&1; then
    accepted=missing accepted_detail='the file does not exist'
    [ ! -e "$bootstrap" ] || ask_with "$bootstrap"
    say bootstrap "$accepted"
    say bootstrap.detail "$accepted_detail"
fi
end ok
