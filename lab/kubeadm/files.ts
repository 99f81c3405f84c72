import { CONTROL_PLANE } from '../base/images.ts';
import { auditPolicy } from '../cluster/api/audit-log.ts';
import { endpointFiles } from '../cluster/node-files/load-balancer.ts';
import { commonFiles, runtimeFiles, WANTS } from '../cluster/node-files/node-files.ts';
import type { NodeFile } from '../node/files.ts';
import { INFRA, type LabSettings, WORKER } from '../settings.ts';
import { ADMIN_CONF, AUDIT_POLICY } from './paths.ts';

const UNITS = 'usr/lib/systemd/system';

/** As in upstream's packages: kubernetes/release, cmd/krel/templates/latest. */
const KUBELET_UNIT = `[Unit]
Description=kubelet: The Kubernetes Node Agent
Documentation=https://kubernetes.io/docs/
Wants=network-online.target
After=network-online.target

[Service]
ExecStart=/usr/bin/kubelet
Restart=always
StartLimitInterval=0
RestartSec=10

[Install]
WantedBy=multi-user.target
`;

const KUBEADM_DROP_IN = `[Service]
Environment="KUBELET_KUBECONFIG_ARGS=--bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf --kubeconfig=/etc/kubernetes/kubelet.conf"
Environment="KUBELET_CONFIG_ARGS=--config=/var/lib/kubelet/config.yaml"
EnvironmentFile=-/var/lib/kubelet/kubeadm-flags.env
EnvironmentFile=-/etc/default/kubelet
ExecStart=
ExecStart=/usr/bin/kubelet $KUBELET_KUBECONFIG_ARGS $KUBELET_CONFIG_ARGS $KUBELET_KUBEADM_ARGS $KUBELET_EXTRA_ARGS
`;

/** All files on a node's disk before its first boot: a machine with the Kubernetes packages, before kubeadm has run. */
export function kubeadmFiles(settings: LabSettings, node: string): NodeFile[] {
  return [...commonFiles(settings, node), ...ownFiles(settings, node)];
}

function ownFiles(settings: LabSettings, node: string): NodeFile[] {
  if (node === INFRA) return endpointFiles(settings);
  if (node === WORKER) return kubeletFiles(node, ['pause']);
  return [
    ...kubeletFiles(node, ['pause', 'etcd', ...CONTROL_PLANE]),
    { path: AUDIT_POLICY.slice(1), content: auditPolicy() },
    { path: 'root', directory: true, mode: 0o700 },
    { path: 'root/.bashrc', content: `export KUBECONFIG=${ADMIN_CONF}\n` },
  ];
}

function kubeletFiles(node: string, images: readonly string[]): NodeFile[] {
  return [
    ...runtimeFiles(node, images),
    { path: `${WANTS}/lab-images.service`, link: '../lab-images.service' },
    { path: `${UNITS}/kubelet.service`, content: KUBELET_UNIT },
    { path: `${UNITS}/kubelet.service.d/10-kubeadm.conf`, content: KUBEADM_DROP_IN },
    { path: 'etc/default/kubelet', content: 'KUBELET_EXTRA_ARGS=\n' },
    { path: `${WANTS}/kubelet.service`, link: `/${UNITS}/kubelet.service` },
  ];
}
