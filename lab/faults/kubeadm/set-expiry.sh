#!/bin/bash
# set-expiry.sh SECONDS - signs kubeadm's certificates again, so that they expire in SECONDS, which may be negative.
# Before v1beta4, kubeadm always renews them for a year.
set -euo pipefail
cd /etc/kubernetes
not_before=$(date -u -d '-10 minutes' +%Y%m%d%H%M%SZ)
not_after=$(date -u -d "$1 seconds" +%Y%m%d%H%M%SZ)

sign() { # CA
    openssl x509 -CA "pki/$1.crt" -CAkey "pki/$1.key" -not_before "$not_before" -not_after "$not_after"
}

sign_files() { # CA NAME...
    local name
    for name in "${@:2}"; do
        sign "$1" <"pki/$name.crt" >"pki/$name.new"
        mv "pki/$name.new" "pki/$name.crt"
    done
}

sign_files ca apiserver apiserver-kubelet-client
sign_files front-proxy-ca front-proxy-client
sign_files etcd/ca apiserver-etcd-client etcd/server etcd/peer etcd/healthcheck-client
for kubeconfig in *admin.conf controller-manager.conf scheduler.conf; do
    certificate=$(sed -n 's/.*client-certificate-data: //p' "$kubeconfig" | base64 -d | sign ca | base64 -w0)
    sed -i "s|\(client-certificate-data: \).*|\1$certificate|" "$kubeconfig"
done
