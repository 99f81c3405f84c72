import { randomBytes } from 'node:crypto';
import { stringify } from 'yaml';
import { CONTROL_PLANE } from '../base/images.ts';
import { auditPolicy } from '../cluster/api/audit-log.ts';
import { endpointFiles, HAPROXY_CONFIG, haproxyConfig } from '../cluster/node-files/load-balancer.ts';
import { commonFiles, hosts, runtimeFiles, WANTS } from '../cluster/node-files/node-files.ts';
import { MANIFESTS } from '../cluster/node-files/paths.ts';
import type { NodeFile } from '../node/files.ts';
import { INFRA, type LabSettings, MASTERS, WORKER } from '../settings.ts';
import { ADMIN_CONF, AUDIT_POLICY, CUSTOM_LAYOUT, INIT_NODE, PATCHES } from './paths.ts';
import { slowMachineFiles } from './slow-machine.ts';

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

const API_PORT = 8443;
const ENCRYPTION_CONFIG = `${CUSTOM_LAYOUT.pki}/encryption.yaml`;
/** The directory in the node's /var/lib that stands in for etcd's own disk. */
export const ETCD_DISK = 'lab-disk';

/** What `cpr lab up --customized` adds to kubeadm's configuration. */
export const CUSTOM_CONFIG = {
  init: { localAPIEndpoint: { bindPort: API_PORT }, patches: { directory: PATCHES } },
  certificates: { certificatesDir: CUSTOM_LAYOUT.pki, encryptionAlgorithm: 'ECDSA-P256' },
  apiServerArgs: { 'anonymous-auth': 'false', 'encryption-provider-config': ENCRYPTION_CONFIG },
  // The data directory contains lost+found.
  ignorePreflightErrors: ['DirAvailable--data-etcd'],
};

const HOST_UNIT = `[Unit]
Description=Mount etcd's disk, and forbid programs in /tmp
Before=containerd.service kubelet.service ssh.service

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=mkdir -p -m 700 /var/lib/${ETCD_DISK} /var/lib/${ETCD_DISK}/lost+found ${CUSTOM_LAYOUT.etcdData}
ExecStart=mount --bind /var/lib/${ETCD_DISK} ${CUSTOM_LAYOUT.etcdData}
ExecStart=mount -o remount,noexec /tmp
`;

/** All files on a node's disk before its first boot: a machine with the Kubernetes packages, before kubeadm has run. */
export function kubeadmFiles(
  settings: LabSettings,
  node: string,
  masters: readonly string[] = MASTERS,
): NodeFile[] {
  return [
    ...commonFiles(settings, node),
    ...(node === INFRA ? endpointFiles(settings, { masters }) : ownFiles(node)),
  ];
}

function ownFiles(node: string): NodeFile[] {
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
    ...slowMachineFiles(),
    ...runtimeFiles(node, [...images, 'kube-proxy', 'coredns']),
    { path: `${WANTS}/lab-images.service`, link: '../lab-images.service' },
    { path: `${UNITS}/kubelet.service`, content: KUBELET_UNIT },
    { path: `${UNITS}/kubelet.service.d/10-kubeadm.conf`, content: KUBEADM_DROP_IN },
    { path: 'etc/default/kubelet', content: 'KUBELET_EXTRA_ARGS=\n' },
    { path: `${WANTS}/kubelet.service`, link: `/${UNITS}/kubelet.service` },
  ];
}

/** Files that add to, or replace, those of a default kubeadm node. */
export function customizedFiles(settings: LabSettings, node: string, pauseImage: string): NodeFile[] {
  if (node === INFRA) {
    const content = haproxyConfig(settings, { masters: [INIT_NODE], port: API_PORT, checksReadiness: false });
    return [{ path: HAPROXY_CONFIG, content }];
  }
  const hostname = `server-a.${settings.domain}`;
  return [
    { path: 'etc/hostname', content: `${hostname}\n` },
    { path: 'etc/hosts', content: `${hosts(settings)}127.0.1.1 ${hostname}\n` },
    { path: 'etc/alternatives/awk', link: '/usr/bin/mawk' },
    { path: 'etc/systemd/system/lab-mounts.service', content: HOST_UNIT },
    { path: `${WANTS}/lab-mounts.service`, link: '../lab-mounts.service' },
    yamlFile(`${PATCHES}/kube-apiserver+json.yaml`, tcpProbes()),
    yamlFile(ENCRYPTION_CONFIG, encryptionConfig()),
    yamlFile(`${MANIFESTS}/virtual-ip.yaml`, extraPod(pauseImage)),
  ];
}

/** The kubelet's HTTP probes are anonymous. */
function tcpProbes(): object[] {
  return ['startup', 'liveness', 'readiness'].flatMap((probe) => [
    { op: 'remove', path: `/spec/containers/0/${probe}Probe/httpGet` },
    { op: 'add', path: `/spec/containers/0/${probe}Probe/tcpSocket`, value: { port: API_PORT } },
  ]);
}

function encryptionConfig(): object {
  const aescbc = { keys: [{ name: 'lab', secret: randomBytes(32).toString('base64') }] };
  return {
    apiVersion: 'apiserver.config.k8s.io/v1',
    kind: 'EncryptionConfiguration',
    resources: [{ resources: ['secrets'], providers: [{ aescbc }] }],
  };
}

/** Mounts admin.conf as kube-vip does, and does nothing else. */
function extraPod(image: string): object {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'virtual-ip', namespace: 'kube-system' },
    spec: {
      hostNetwork: true,
      containers: [
        { name: 'virtual-ip', image, volumeMounts: [{ name: 'kubeconfig', mountPath: ADMIN_CONF }] },
      ],
      volumes: [{ name: 'kubeconfig', hostPath: { path: ADMIN_CONF, type: 'File' } }],
    },
  };
}

function yamlFile(path: string, content: object): NodeFile {
  return { path: path.slice(1), content: stringify(content), mode: 0o600 };
}
