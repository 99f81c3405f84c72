# Calls etcd's HTTP gateway with this node's peer certificate. Needs no container, and takes a fifth of etcdctl's time.
# A restore substitutes this for the label name "revision": see lower_pod_revision.
lowered_label='"revision":"[0-9]+","cpr-installed-revision"'

# Sorted by time, not by number: after a restore, the operator resumes numbering from the snapshot's revision.
installed_manifest() { newest_first "$resources"/etcd-pod-*/etcd-pod.yaml | awk 'NR == 1'; }

find_gateway() { # sets etcd_ca, etcd_cert, etcd_key, and gateway to the local URL
    local certificates=$resources/etcd-certs file=$manifest pod=''
    gateway=$etcd_url
    if [ "$platform" = kubeadm ]; then local_url gateway "${etcd_flag[listen-client-http-urls]:-$etcd_url}"; return; fi
    etcd_cert=$certificates/secrets/etcd-all-certs/etcd-peer-$node.crt etcd_key=${etcd_cert%.crt}.key
    etcd_ca=$certificates/configmaps/etcd-all-bundles/server-ca-bundle.crt
    [ -e "$etcd_ca" ] || etcd_ca=$certificates/configmaps/etcd-serving-ca/ca-bundle.crt
    [ -f "$file" ] || file=$(installed_manifest)
    [ ! -f "$file" ] || IFS= read -rd '' -n 4194304 pod <"$file" || :
    # etcd may be configured to serve HTTP and gRPC on separate ports.
    if [[ $pod =~ --listen-client-http-urls=[^\ ]*:([0-9]+) ]]; then gateway=https://localhost:${BASH_REMATCH[1]}; fi
}
etcd_authorities() { find_gateway; sed -n '/^-----BEGIN CERTIFICATE/,/^-----END CERTIFICATE/p' "$etcd_ca"; }
ask_etcd() { # HOST SECONDS PATH [BODY]
    local url
    [ -n "${gateway:-}" ] || find_gateway
    if [ "$1" = localhost ]; then url=$gateway; else url=https://$1:${gateway##*:}; fi
    curl -q -gsS --fail --noproxy '*' -m "$2" --cacert "$etcd_ca" --cert "$etcd_cert" --key "$etcd_key" ${4:+-d "$4"} "$url/$3"
}
# Prints "key mod_revision" for each key under PREFIX. Reads in pages, because etcd loads values even for keys_only.
etcd_keys() { # HOST PREFIX [REVISION]
    local from to page=$work/page.$BASHPID
    from=$(printf %s/ "$2" | base64 -w0) to=$(printf %s0 "$2" | base64 -w0)
    find_gateway
    while [ "$from" != end ]; do
        ask_etcd "$1" 30 v3/kv/range "{\"key\":\"$from\",\"range_end\":\"$to\",\"keys_only\":true,\"limit\":200,\"revision\":\"${3:-0}\"}" \
            >"$page.json" || return
        jq -nr 'input | (if .more then (.kvs[-1].key | @base64d) + "\u0000" | @base64 else "end" end),
            (.kvs[]? | "\(.key | @base64d) \(.mod_revision)")' "$page.json" >"$page" || return
        { read -r from; cat; } <"$page"
    done
}
