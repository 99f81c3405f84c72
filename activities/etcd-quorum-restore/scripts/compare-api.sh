# compare-api.sh NODE ETCD_HOST [API_NODE API_HOST]: compares object names and versions in an API server's cache, by
# default the local one, with those in etcd. Read-only, and reads no object contents.
# uses: etcd-gateway api-server admin-api

NODE=$1
ETCD_HOST=$2
api_node=${3:-$1}
api_host=${4:-}
cpr::expect_node "$NODE"
admin_api::connect ${api_host:+"--server=https://$api_host:6443" --tls-server-name=localhost-recovery}
platform::find_etcd_gateway
# <name in etcd>:<API path>
KINDS=(
    namespaces:api/v1/namespaces
    minions:api/v1/nodes
    pods:api/v1/pods
    configmaps:api/v1/configmaps
    secrets:api/v1/secrets
    serviceaccounts:api/v1/serviceaccounts
    deployments:apis/apps/v1/deployments
    leases:apis/coordination.k8s.io/v1/leases
)
# Set by list_etcd_objects.
declare REVISION

# Exits with the last error and an unknown outcome.
abort_unresponsive() {
    cpr::abort unknown "etcd at $ETCD_HOST:${ETCD_GATEWAY##*:} does not respond: $(cpr::last_error)"
}

KEY_PREFIX=$(api_server::flag etcd-prefix /kubernetes.io)
KEY_PREFIX=/${KEY_PREFIX#/}
KEY_PREFIX=${KEY_PREFIX%/}
nodes=$(etcd::list_keys "$ETCD_HOST" "$KEY_PREFIX/minions") || abort_unresponsive
if [ -z "$nodes" ]; then
    KEY_PREFIX=/registry
fi

# Writes each object's name and version to FILE. Sets REVISION, at which every page is read.
# Arguments: FILE
list_etcd_objects() {
    local kind
    etcd::request "$ETCD_HOST" 30 v3/kv/range '{"key":"aGVhbHRo"}' >"$WORK_DIR/read" || abort_unresponsive
    REVISION=$(jq -ner input.header.revision "$WORK_DIR/read") || abort_unresponsive
    for kind in "${KINDS[@]}"; do
        etcd::list_keys "$ETCD_HOST" "$KEY_PREFIX/${kind%%:*}" "$REVISION" || abort_unresponsive
    done >"$WORK_DIR/keys"
    cut -c$((${#KEY_PREFIX} + 2))- "$WORK_DIR/keys" >"$1"
}

list_etcd_objects "$WORK_DIR/before"
began=$REVISION
sleep 1
for kind in "${KINDS[@]}"; do
    admin_api::request "/${kind#*:}?resourceVersion=0" --fail \
        -H 'Accept: application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1' |
        jq -r --arg kind "${kind%%:*}" '"list \(.metadata.resourceVersion)",
            (.items[]?.metadata | "\([$kind, .namespace // empty, .name] | join("/")) \(.resourceVersion)")' ||
        cpr::abort unknown "the API server on $api_node could not list ${kind##*/}: $(cpr::last_error)"
done >"$WORK_DIR/listed"
list_etcd_objects "$WORK_DIR/after"

# Ignore objects that were written while the lists were being read.
awk -v began="$began" -v ended="$REVISION" '
    $1 != "list" { version[from, $1] = $2; names[$1] }
    END {
        for (name in names) {
            held = version["after", name]
            listed = version["listed", name]
            if (held != version["before", name] || held == listed) continue
            if (listed + 0 > began + 0 && listed + 0 <= ended + 0) continue
            print (held == "" ? "phantom" : listed == "" ? "unlisted" : "stale"), name
        }
    }' from=before "$WORK_DIR/before" from=listed "$WORK_DIR/listed" from=after "$WORK_DIR/after" |
    sort >"$WORK_DIR/differences"
cpr::report apiNode "$api_node"
cpr::report compared "$(wc -l <"$WORK_DIR/after")"
cpr::report differing "$(wc -l <"$WORK_DIR/differences")"
cpr::report examples "$(head -n3 "$WORK_DIR/differences")"
cpr::report listedAt "$(awk '$1 == "list" { print $2 }' "$WORK_DIR/listed" | sort -n | tail -n1)"
cpr::report revision "$REVISION"
cpr::report lease "$(awk -v name="leases/kube-node-lease/$api_node" '$1 == name { print $2 }' "$WORK_DIR/after")"
cpr::finish ok
