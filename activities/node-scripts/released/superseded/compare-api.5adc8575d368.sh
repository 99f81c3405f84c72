# compare-api.sh NODE ETCD_HOST: compares object names and versions in the local API server's cache with those in etcd.
# Read-only, and reads no object contents.
# uses: etcd-gateway api-server own-api
node=$1 host=$2
expect_node "$node"
open_api
# <name in etcd>:<API path>
kinds=(namespaces:api/v1/namespaces minions:api/v1/nodes pods:api/v1/pods configmaps:api/v1/configmaps secrets:api/v1/secrets
    serviceaccounts:api/v1/serviceaccounts deployments:apis/apps/v1/deployments leases:apis/coordination.k8s.io/v1/leases)

etcd_failed() { end_with unknown "etcd at $host does not respond: $(last_error)"; }
prefix=$(api_flag etcd-prefix /kubernetes.io) prefix=/${prefix#/} prefix=${prefix%/}
nodes=$(etcd_keys "$host" "$prefix/minions") || etcd_failed
[ -n "$nodes" ] || prefix=/registry
in_etcd() { # FILE: sets revision, at which every page is read
    local kind
    revision=$(ask_etcd "$host" 30 v3/kv/range '{"key":"aGVhbHRo"}' | jq -ner input.header.revision) || etcd_failed
    for kind in "${kinds[@]}"; do etcd_keys "$host" "$prefix/${kind%%:*}" "$revision" || etcd_failed; done >"$work/keys"
    cut -d/ -f3- "$work/keys" >"$1"
}

in_etcd "$work/before"
began=$revision
sleep 1
for kind in "${kinds[@]}"; do
    ask_api "/${kind#*:}?resourceVersion=0" --fail -H 'Accept: application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1' |
        jq -r --arg kind "${kind%%:*}" '"list \(.metadata.resourceVersion)",
            (.items[]?.metadata | "\([$kind, .namespace // empty, .name] | join("/")) \(.resourceVersion)")' ||
        end_with unknown "the local API server could not list ${kind##*/}: $(last_error)"
done >"$work/listed"
in_etcd "$work/after"

# Ignore objects that were written while the lists were being read.
awk -v began="$began" -v ended="$revision" '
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
say revision "$revision"
say lease "$(awk -v name="leases/kube-node-lease/$node" '$1 == name { print $2 }' "$work/after")"
end ok
