# relink-certificate.sh NODE FILE HASH: links the kubelet's client certificate to FILE, which must be a valid
# certificate in the kubelet's directory, have this hash, and authenticate as this node. If FILE is the current
# certificate itself, as a regular file, it is replaced by a symlink to a copy.
# uses: credentials ask-api
node=$1 file=$2 expected=$3
expect_node "$node"
lock
refuse_late
require_backup
[[ $root$file =~ ^"$pki"/kubelet-client-[A-Za-z0-9_-]+\.pem$ ]] || fail "'$file' is not a kubelet client certificate"
place=$root$file
# Already linked by an attempt whose response was lost.
if [ -L "$current" ] && [ "$(hash_of "$current")" = "$expected" ]; then say changed no; end ok; fi
[ "$(hash_of "$place")" = "$expected" ] || precondition "$file changed since approval (its hash is $(hash_of "$place"))"
prove_certificate "$place"
if [ "$place" = "$current" ]; then
    place=$pki/kubelet-client-$(date -u +%Y-%m-%d-%H-%M-%S).pem
    [ ! -e "$place" ] || fail "${place#"$root"} already exists"
    cp -p "$current" "$place"
    sync "$place"
fi
link_current "$place" relink
say changed yes
end ok
