#!/bin/bash
# Moves a single kubeadm master's etcd from its static pod to a systemd unit, with Kubespray's paths and member name.
set -euo pipefail
manifests=/etc/kubernetes/manifests
pki=/etc/kubernetes/pki
ssl=/etc/ssl/etcd/ssl
[ -e $manifests/etcd.yaml ] || exit 0

address=$(sed -n 's,.*--listen-peer-urls=https://\(.*\):2380,\1,p' $manifests/etcd.yaml)
pid=$(crictl inspect "$(crictl ps -q --name '^etcd$')" | jq .info.pid)
find "/proc/$pid/root/" -xdev -type f -path '*/bin/etcd*' -exec cp {} /usr/local/bin/ \;
systemctl stop kubelet
crictl pods -q --label tier=control-plane | xargs -r crictl --timeout 60s rmp -f

mkdir -p $ssl
for pair in etcd/ca:ca etcd/peer:member-master-0 apiserver-etcd-client:node-master-0; do
    mv "$pki/${pair%:*}.crt" "$ssl/${pair#*:}.pem"
    mv "$pki/${pair%:*}.key" "$ssl/${pair#*:}-key.pem"
done
rm -r $pki/etcd $manifests/etcd.yaml
sed -i -e "s,--etcd-servers=.*,--etcd-servers=https://$address:2379," \
    -e "s,--etcd-cafile=.*,--etcd-cafile=$ssl/ca.pem," \
    -e "s,--etcd-certfile=.*,--etcd-certfile=$ssl/node-master-0.pem," \
    -e "s,--etcd-keyfile=.*,--etcd-keyfile=$ssl/node-master-0-key.pem," \
    -e "s,^    volumeMounts:,&\n    - mountPath: $ssl\n      name: etcd-certs," \
    -e "s,^  volumes:,&\n  - hostPath:\n      path: $ssl\n    name: etcd-certs," $manifests/kube-apiserver.yaml

cat >/etc/etcd.env <<ENV
ETCD_NAME=etcd1
ETCD_DATA_DIR=/var/lib/etcd
ETCD_ADVERTISE_CLIENT_URLS=https://$address:2379
ETCD_LISTEN_CLIENT_URLS=https://$address:2379,https://127.0.0.1:2379
ETCD_INITIAL_ADVERTISE_PEER_URLS=https://$address:2380
ETCD_LISTEN_PEER_URLS=https://$address:2380
ETCD_INITIAL_CLUSTER=etcd1=https://$address:2380
ETCD_INITIAL_CLUSTER_STATE=existing
ENV
for prefix in ETCD ETCD_PEER; do
    printf "${prefix}_%s\n" CLIENT_CERT_AUTH=true TRUSTED_CA_FILE=$ssl/ca.pem CERT_FILE=$ssl/member-master-0.pem \
        KEY_FILE=$ssl/member-master-0-key.pem >>/etc/etcd.env
done
# The lab's image has Debian's unit, masked.
rm -f /etc/systemd/system/{,multi-user.target.wants/}etcd.service /etc/init.d/etcd
cat >/etc/systemd/system/etcd.service <<UNIT
[Service]
Type=notify
EnvironmentFile=/etc/etcd.env
ExecStart=/usr/local/bin/etcd
Restart=always
RestartSec=10s

[Install]
WantedBy=multi-user.target
UNIT
systemctl daemon-reload
systemctl enable --now etcd
systemctl start kubelet
