# await-certificate.sh NODE KIND KNOWN SECONDS: since when the kubelet runs, and which certificates it has. KIND is `client` or `serving`: it waits
# up to SECONDS for a valid one whose serial number is not KNOWN, so that nobody has to ask the API server for it again and again.
# With 0 it also says whether a kubelet without one can ask for one.
# Changes nothing, takes no lock. Sends a certificate, serial numbers and times; never a key.
node=$1 kind=$2 known=$3 seconds=$4
expect_node "$node"
[[ $seconds =~ ^[0-9]{1,2}$ ]] || fail "'$seconds' is no time to wait"
case $kind in
client) file=$current ;;
serving) file=$pki/kubelet-server-current.pem ;;
*) fail "'$kind' is no kind of certificate" ;;
esac
say nodeTime "$(date -u +%FT%T.%3NZ)"

serial_of() { # FILE
    openssl x509 -in "$1" -noout -serial 2>/dev/null || echo none
}
# Without a valid certificate a kubelet ends every connection before it answers anything.
serves() { [ "$(curl -q -s -k -m 3 -o /dev/null -w '%{http_code}' https://127.0.0.1:10250/healthz 2>/dev/null || :)" != 000 ]; }
has_come() {
    openssl x509 -in "$file" -noout -checkend 0 >/dev/null 2>&1 || return 1
    [ "$(serial_of "$file")" != "$known" ] || return 1
    [ "$kind" = client ] || serves
}
until [ "$SECONDS" -ge "$seconds" ] || has_come; do sleep 0.25; done

# Between two starts of one that ends itself, systemd waits for seconds.
for _ in {1..60}; do
    own_name
    case $unit in *ActiveState=activating*) sleep 0.25 ;; *) break ;; esac
done
say unit "$unit"
say clientSerial "$(serial_of "$current")"
say clientPem "$(openssl x509 -in "$current" 2>/dev/null || :)"
say servingSerial "$(serial_of "$pki/kubelet-server-current.pem")"
say serves "$(serves && echo yes || echo no)"
# It asks with its bootstrap credential. Where the API does not take that, a request in its name is somebody else's.
if [ "$kind" = client ] && [ "$seconds" = 0 ] && ! openssl x509 -in "$current" -noout -checkend 0 >/dev/null 2>&1; then
    accepted=missing accepted_detail='there is no such file'
    [ ! -e "$bootstrap" ] || ask_with "$bootstrap"
    say bootstrap "$accepted"
    say bootstrap.detail "$accepted_detail"
fi
end ok
