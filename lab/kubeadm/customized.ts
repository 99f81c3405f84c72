import { randomBytes } from 'node:crypto';
import { stringify } from 'yaml';
import { HAPROXY_CONFIG, haproxyConfig } from '../cluster/node-files/load-balancer.ts';
import { hosts, WANTS } from '../cluster/node-files/node-files.ts';
import { MANIFESTS } from '../cluster/node-files/paths.ts';
import type { NodeFile } from '../node/files.ts';
import { INFRA, type LabSettings } from '../settings.ts';
import { ADMIN_CONF, CUSTOM_LAYOUT, INIT_NODE } from './paths.ts';

const API_PORT = 8443;
const PATCHES = '/etc/kubernetes/patches';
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
