# Calls etcd's HTTP gateway with this node's peer certificate. Needs no container, and takes a fifth of etcdctl's time.

# A restore substitutes this for the label name "revision": see restore::lower_pod_revision.
LOWERED_REVISION_LABEL='"revision":"[0-9]+","cpr-installed-revision"'

# Prints the CA certificates that etcd trusts.
etcd::print_trusted_cas() {
    platform::find_etcd_gateway
    sed -n '/^-----BEGIN CERTIFICATE/,/^-----END CERTIFICATE/p' "$ETCD_CA"
}

# Prints the response. Fails on an HTTP error.
# Arguments: HOST SECONDS PATH [BODY]
etcd::request() {
    local url
    if [ -z "${ETCD_GATEWAY:-}" ]; then
        platform::find_etcd_gateway
    fi
    if [ "$1" = localhost ]; then
        url=$ETCD_GATEWAY
    else
        url=https://$1:${ETCD_GATEWAY##*:}
    fi
    curl -q -gsS --fail --noproxy '*' -m "$2" --cacert "$ETCD_CA" --cert "$ETCD_CERT" --key "$ETCD_KEY" ${4:+-d "$4"} \
        "$url/$3"
}

# Prints "key mod_revision" for each key under PREFIX. Reads in pages, because etcd loads values even for keys_only.
# Arguments: HOST PREFIX [REVISION]
etcd::list_keys() {
    local from to page=$WORK_DIR/page.$BASHPID
    from=$(printf %s/ "$2" | base64 -w0)
    to=$(printf %s0 "$2" | base64 -w0)
    platform::find_etcd_gateway
    while [ "$from" != end ]; do
        etcd::request "$1" 30 v3/kv/range \
            "{\"key\":\"$from\",\"range_end\":\"$to\",\"keys_only\":true,\"limit\":200,\"revision\":\"${3:-0}\"}" \
            >"$page.json" || return
        jq -nr 'input | (if .more then (.kvs[-1].key | @base64d) + "\u0000" | @base64 else "end" end),
            (.kvs[]? | "\(.key | @base64d) \(.mod_revision)")' "$page.json" >"$page" || return
        {
            read -r from
            cat
        } <"$page"
    done
}
