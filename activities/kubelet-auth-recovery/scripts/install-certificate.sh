# install-certificate.sh NODE PUBLIC_KEY: installs the certificate in CPR_INPUT, issued for the key from
# make-kubelet-key.sh, as the kubelet's client certificate, once the API server authenticates it as this node.
# PUBLIC_KEY is the approved hash of the public key.
# uses: kubelet-api

NODE=$1
PUBLIC_KEY=$2
cpr::expect_node "$NODE"
cpr::lock
cpr::refuse_if_aborted
cpr::require_backup
key=$RUN_DIR/own/key.pem

# Succeeds if the kubelet's certificate is for the approved key.
is_installed() {
    x509::has_matching_key "$KUBELET_CERT" && [ "$(x509::public_key_hash "$KUBELET_CERT")" = "$PUBLIC_KEY" ]
}

if [ -L "$KUBELET_CERT" ] && is_installed; then
    rm -f "$key"
    cpr::report changed no
    cpr::finish ok
fi
[ -e "$key" ] || cpr::refuse "the key generated on $NODE no longer exists"
base64 -d <<<"$CPR_INPUT" >"$WORK_DIR/certificate"
if [ "$(x509::public_key_hash "$WORK_DIR/certificate")" != "$PUBLIC_KEY" ]; then
    cpr::refuse 'the certificate is not for the approved key'
fi
subject=$(openssl x509 -in "$WORK_DIR/certificate" -noout -subject -nameopt RFC2253)
case $subject in
"subject=CN=system:node:$NODE,O=system:nodes") ;;
*) cpr::refuse "the certificate has the wrong subject: ${subject#subject=}" ;;
esac
location=$KUBELET_PKI/kubelet-client-$(date -u +%Y-%m-%d-%H-%M-%S).pem
partial=$KUBELET_PKI/.kubelet-client.cpr-$CPR_RUN
cpr::remove_on_exit "$partial"
cat "$WORK_DIR/certificate" "$key" >"$partial"
x509::has_matching_key "$partial" || cpr::refuse 'the key generated on this node does not match the certificate'
# A file with the same timestamp comes from a failed attempt or from another process.
if [ -e "$location" ] && ! cmp -s "$partial" "$location"; then
    cpr::fail "${location#"$ROOT"} already exists"
fi
kubelet_api::verify_certificate "$partial"
sync "$partial"
mv -T "$partial" "$location"
x509::link_kubelet_certificate "$location" install-certificate
rm -f "$key"
sync "$RUN_DIR/own"
cpr::report changed yes
cpr::finish ok
