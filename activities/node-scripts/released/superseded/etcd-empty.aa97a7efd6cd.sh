# The master that ran `kubeadm init` lists only itself in its manifest. If it loses its data, it starts an empty cluster
# under the old cluster ID. Such a cluster lacks the objects that kubeadm creates.
kubeadm_keys=(/configmaps/kube-system/kubeadm-config /clusterrolebindings/kubeadm:)
is_empty_database() { # FILE
    local code=0
    [ "$platform" = kubeadm ] || return 1
    grep -qzaF -e "${kubeadm_keys[0]}" -e "${kubeadm_keys[1]}" "$1" || code=$?
    [ "$code" = 1 ]
}
leads_empty_cluster() { # false if in doubt
    local key range
    [ "$platform" = kubeadm ] && [ -e "$api_manifest" ] || return 1
    [ "$(ask_etcd localhost 4 v3/cluster/member/list '{}' | jq '.members | length')" = 1 ] || return 1
    for key in "${kubeadm_keys[@]}"; do
        range=$(jq -nc --arg prefix "$(api_flag etcd-prefix /registry)" --arg key "$key" \
            '("/\($prefix)\($key)" | gsub("/+"; "/")) as $from | {key: ($from | @base64), range_end: ($from + "~" | @base64), count_only: true}')
        [ "$(ask_etcd localhost 4 v3/kv/range "$range" | jq -r 'select(.header) | .count // 0')" = 0 ] || return 1
    done
}
