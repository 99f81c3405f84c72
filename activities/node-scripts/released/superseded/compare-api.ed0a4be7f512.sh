# compare-api.sh NODE ETCD_HOST: whether what the API server of this master lists from its memory is what etcd holds: names and versions.
# Changes nothing, and reads no object's content.
node=$1 host=$2
expect_node "$node"
open_api
# As etcd names them, and as the API does.
kinds=(namespaces:api/v1/namespaces minions:api/v1/nodes pods:api/v1/pods configmaps:api/v1/configmaps secrets:api/v1/secrets
    serviceaccounts:api/v1/serviceaccounts deployments:apis/apps/v1/deployments leases:apis/coordination.k8s.io/v1/leases)

keys_below() { # PREFIX
    ask_etcd "$host" kv/range "{\"key\":\"$(printf %s/ "$1" | base64)\",\"range_end\":\"$(printf %s0 "$1" | base64)\",\"keys_only\":true}" 30
}
prefix=/kubernetes.io
[[ $(keys_below $prefix/namespaces || :) == *'"kvs"'* ]] || prefix=/registry
in_etcd() { # FILE
    local kind
    for kind in "${kinds[@]}"; do keys_below "$prefix/${kind%%:*}" || end_with unknown "etcd at $host does not answer"; done >"$work/keys"
    jq -r --arg prefix $prefix/ '.kvs[]? | "\(.key | @base64d | ltrimstr($prefix)) \(.mod_revision)"' "$work/keys" >"$1"
}

in_etcd "$work/before"
sleep 1
for kind in "${kinds[@]}"; do
    ask_api "/${kind#*:}?resourceVersion=0" --fail -H 'Accept: application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1' |
        jq -r --arg kind "${kind%%:*}" '"list \(.metadata.resourceVersion)",
            (.items[]?.metadata | "\([$kind, .namespace // empty, .name] | join("/")) \(.resourceVersion)")' ||
        end_with unknown "its API server does not list ${kind##*/}"
done >"$work/listed"
in_etcd "$work/after"

# What was written while the lists were read proves nothing.
awk -v began="$(sort -k2n "$work/before" | awk 'END { print $2 }')" -v ended="$(jq -r .header.revision "$work/keys" | tail -n1)" '
    $1 != "list" { version[from, $1] = $2; names[$1] }
    END {
        for (name in names) {
            held = version["after", name]; listed = version["listed", name]
            if (held != version["before", name] || held == listed || (listed + 0 > began + 0 && listed + 0 <= ended + 0)) continue
            print (held == "" ? "phantom" : listed == "" ? "unlisted" : "stale"), name
        }
    }' from=before "$work/before" from=listed "$work/listed" from=after "$work/after" | sort >"$work/differences"
say compared "$(wc -l <"$work/after")"
say differing "$(wc -l <"$work/differences")"
say examples "$(head -n3 "$work/differences")"
say listedAt "$(awk '$1 == "list" { print $2 }' "$work/listed" | sort -n | tail -n1)"
say revision "$(jq -r .header.revision "$work/keys" | tail -n1)"
say lease "$(awk -v name="leases/kube-node-lease/$node" '$1 == name { print $2 }' "$work/after")"
end ok
