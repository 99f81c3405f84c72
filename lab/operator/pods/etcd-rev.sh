#!/bin/sh
# etcd-rev - periodically records the data's cluster ID and raft index, like OpenShift's sidecar.
trap 'exit 0' TERM INT
while :; do
    # Like the real sidecar, waits one interval first, and uses the cluster ID of any member that responds.
    sleep 10 & wait $!
    status=$(etcdctl -w json --command-timeout=3s endpoint status 2>/dev/null)
    cluster=$(echo "$status" | grep -o '"cluster_id":[0-9]*' | cut -d: -f2 | tail -n1)
    index=$(echo "$status" | grep -o '"raftIndex":[0-9]*' | cut -d: -f2 | sort -n | tail -n1)
    if [ -n "$cluster" ] && [ -n "$index" ] && [ -d "$ETCD_DATA_DIR" ]; then
        printf '{"clusterId":%s,"raftIndex":{"https://localhost:2379":%s},"maxRaftIndex":%s,"created":"%s"}\n' \
            "$cluster" "$index" "$index" "$(date -u +%Y-%m-%dT%H:%M:%SZ)" > "$ETCD_DATA_DIR/.revision.new"
        mv "$ETCD_DATA_DIR/.revision.new" "$ETCD_DATA_DIR/revision.json"
    fi
done
