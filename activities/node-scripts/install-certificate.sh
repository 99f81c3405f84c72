# install-certificate.sh NODE PUBLIC_KEY: installs the certificate in CPR_INPUT, issued for the key from
# make-kubelet-key.sh, as the kubelet's client certificate, once the API server authenticates it as this node.
# PUBLIC_KEY is the approved hash of the public key.
# uses: credentials ask-api
node=$1 expected=$2
expect_node "$node"
lock
refuse_late
require_backup
key=$run_dir/own/key.pem
in_place() { holds_pair "$current" && [ "$(public_key_hash "$current")" = "$expected" ]; }
if [ -L "$current" ] && in_place; then rm -f "$key"; say changed no; end ok; fi
[ -e "$key" ] || precondition "the key generated on $node no longer exists"
base64 -d <<<"$CPR_INPUT" >"$work/certificate"
[ "$(public_key_hash "$work/certificate")" = "$expected" ] || precondition 'the certificate is not for the approved key'
subject=$(openssl x509 -in "$work/certificate" -noout -subject -nameopt RFC2253)
case $subject in
"subject=CN=system:node:$node,O=system:nodes") ;;
*) precondition "the certificate has the wrong subject: ${subject#subject=}" ;;
esac
place=$pki/kubelet-client-$(date -u +%Y-%m-%d-%H-%M-%S).pem
unfinished=$pki/.kubelet-client.cpr-$CPR_RUN
remove_on_exit "$unfinished"
cat "$work/certificate" "$key" >"$unfinished"
holds_pair "$unfinished" || precondition 'the key generated on this node does not match the certificate'
# A file with the same timestamp comes from a failed attempt or from another process.
[ ! -e "$place" ] || cmp -s "$unfinished" "$place" || fail "${place#"$root"} already exists"
prove_certificate "$unfinished"
sync "$unfinished"
mv -T "$unfinished" "$place"
link_current "$place" install-certificate
rm -f "$key"
sync "$run_dir/own"
say changed yes
end ok
