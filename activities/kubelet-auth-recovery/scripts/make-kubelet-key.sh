# make-kubelet-key.sh NODE: generates a key and a CSR for the kubelet. The key stays on the node, readable only by root,
# until its certificate is installed. A second call reuses both. Returns the CSR and the hash of its public key.

NODE=$1
cpr::expect_node "$NODE"
cpr::lock
cpr::refuse_if_aborted
cpr::require_backup
own=$RUN_DIR/own
changed=no
if [ ! -e "$own/request.pem" ]; then
    rm -rf "$own"
    mkdir -m 700 "$own"
    printf '[req]\ndistinguished_name = subject\n[subject]\n' >"$WORK_DIR/openssl.cnf"
    openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out "$own/key.pem"
    openssl req -new -config "$WORK_DIR/openssl.cnf" -key "$own/key.pem" -subj "/O=system:nodes/CN=system:node:$NODE" \
        -out "$own/request.new"
    sync "$own/key.pem" "$own/request.new"
    mv "$own/request.new" "$own/request.pem"
    sync "$own" "$RUN_DIR"
    cpr::log 'generated a key for the kubelet'
    changed=yes
fi
openssl req -in "$own/request.pem" -noout -pubkey >"$WORK_DIR/public"
cpr::report publicKeySha256 "$(file::sha256 "$WORK_DIR/public")"
cpr::report request "$(cat "$own/request.pem")"
cpr::report changed "$changed"
cpr::finish ok
