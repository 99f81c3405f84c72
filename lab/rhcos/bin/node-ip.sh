#!/bin/bash
# Stands in for baremetal-runtimecfg's "node-ip set". It chooses the hinted address, or the first one without a hint,
# and passes it to the kubelet. Like the original, it keeps trying while there is none, but for an hour at most.
set -euo pipefail
for _ in {1..720}; do
    read -r _ _ _ address _ < <(ip -o -4 address show scope global ${NODEIP_HINT:+to "$NODEIP_HINT"}) && break
    echo "Failed to find a node IP${NODEIP_HINT:+ that routes to $NODEIP_HINT}" >&2
    sleep 5
done
address=${address%/*}
echo "Chosen Node IPs: [${address:?}]"
mkdir -p /run/nodeip-configuration /etc/systemd/system/kubelet.service.d
printf %s "$address" >/run/nodeip-configuration/primary-ip
printf '[Service]\nEnvironment="KUBELET_NODE_IP=%s" "KUBELET_NODE_IPS=%s"\n' "$address" "$address" \
    >/etc/systemd/system/kubelet.service.d/20-nodenet.conf
