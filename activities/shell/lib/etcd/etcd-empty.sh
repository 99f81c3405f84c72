# The master that ran `kubeadm init` lists only itself in its manifest. If it loses its data, it starts an empty cluster
# under the old cluster ID. Such a cluster lacks the objects that kubeadm creates.
# uses: etcd-gateway api-server

# Succeeds if the database is readable and has none of INSTALLER_KEYS.
# Arguments: FILE
etcd::is_empty_database() {
    local code=0
    if [ ${#INSTALLER_KEYS[@]} = 0 ]; then
        return 1
    fi
    grep -qzaF "${INSTALLER_KEYS[@]/#/--regexp=}" "$1" || code=$?
    [ "$code" = 1 ]
}

# Succeeds if the local member is the only one and has none of INSTALLER_KEYS. Fails if in doubt.
etcd::leads_empty_cluster() {
    local key range
    if [ ${#INSTALLER_KEYS[@]} = 0 ] || [ ! -e "$API_MANIFEST" ]; then
        return 1
    fi
    [ "$(etcd::request localhost 4 v3/cluster/member/list '{}' | jq '.members | length')" = 1 ] || return 1
    for key in "${INSTALLER_KEYS[@]}"; do
        range=$(jq -nc --arg prefix "$(api_server::flag etcd-prefix /registry)" --arg key "$key" \
            '("/\($prefix)\($key)" | gsub("/+"; "/")) as $from
            | {key: ($from | @base64), range_end: ($from + "~" | @base64), count_only: true}')
        [ "$(etcd::request localhost 4 v3/kv/range "$range" | jq -r 'select(.header) | .count // 0')" = 0 ] || return 1
    done
}
