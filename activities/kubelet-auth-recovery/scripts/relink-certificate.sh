# relink-certificate.sh NODE FILE HASH: links the kubelet's client certificate to FILE, which must be a valid
# certificate in the kubelet's directory, have this hash, and authenticate as this node. If FILE is the current
# certificate itself, as a regular file, it is replaced by a symlink to a copy.
# uses: kubelet-api

NODE=$1
file=$2
expected=$3
cpr::expect_node "$NODE"
cpr::lock
cpr::refuse_if_aborted
cpr::require_backup
if ! [[ $ROOT$file =~ ^"$KUBELET_PKI"/kubelet-client-[A-Za-z0-9_-]+\.pem$ ]]; then
    cpr::fail "'$file' is not a kubelet client certificate"
fi
location=$ROOT$file
# Already linked by an attempt whose response was lost.
if [ -L "$KUBELET_CERT" ] && [ "$(file::sha256 "$KUBELET_CERT")" = "$expected" ]; then
    cpr::report changed no
    cpr::finish ok
fi
if [ "$(file::sha256 "$location")" != "$expected" ]; then
    cpr::refuse "$file changed since approval (its hash is $(file::sha256 "$location"))"
fi
kubelet_api::verify_certificate "$location"
if [ "$location" = "$KUBELET_CERT" ]; then
    location=$KUBELET_PKI/kubelet-client-$(date -u +%Y-%m-%d-%H-%M-%S).pem
    if [ -e "$location" ]; then
        cpr::fail "${location#"$ROOT"} already exists"
    fi
    cp -p "$KUBELET_CERT" "$location"
    sync "$location"
fi
x509::link_kubelet_certificate "$location" relink
cpr::report changed yes
cpr::finish ok
