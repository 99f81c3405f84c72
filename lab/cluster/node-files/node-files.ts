import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { REGISTRY } from '../../base/images.ts';
import { currentAddress } from '../../node/address.ts';
import { cgroupDriver, hierarchies } from '../../node/cgroups.ts';
import type { NodeFile } from '../../node/files.ts';
import { sshNodeFiles } from '../../node/ssh.ts';
import { machineConfigFiles, NETWORK_DIRECTORY } from '../../rhcos/machine-config.ts';
import { registryFiles } from '../../rhcos/registry.ts';
import {
  apiIntName,
  ETCD_TOOLS,
  INFRA,
  KNOWN_NODES,
  type LabSettings,
  MASTERS,
  WORKER,
} from '../../settings.ts';
import { auditPolicy } from '../api/audit-log.ts';
import { type ClusterPki, pairOf, SERVER_CA } from '../certificates/cluster-pki.ts';
import { ETCD_SCRIPTS } from '../static-pods/etcd.ts';
import { AUDIT_POLICY, SERVING_CERTIFICATES } from '../static-pods/kube-apiserver.ts';
import { staticPods } from '../static-pods/manifests.ts';
import type { ManifestInput } from '../static-pods/pod.ts';
import { kubeconfig, type KubeconfigParts } from './kubeconfig.ts';
import { imagesUnit, kubeletConfig, kubeletUnit } from './kubelet.ts';
import { endpointFiles } from './load-balancer.ts';
import * as paths from './paths.ts';

export const WANTS = 'etc/systemd/system/multi-user.target.wants';

/** All files on a node's disk before its first boot. */
export function filesOf(input: ManifestInput, pki: ClusterPki, node: string): NodeFile[] {
  return [...commonFiles(input.settings, node), ...ownFiles(input, pki, node)];
}

/** The files of every node, on every platform. */
export function commonFiles(settings: LabSettings, node: string): NodeFile[] {
  return [...sshNodeFiles(settings, node), { path: 'etc/hosts', content: hosts(settings) }];
}

function ownFiles(input: ManifestInput, pki: ClusterPki, node: string): NodeFile[] {
  if (node === INFRA) return infraFiles(input);
  if (node === WORKER) return workerFiles(input, pki);
  return masterFiles(input, pki, node);
}

function infraFiles({ settings, images, masters = MASTERS }: ManifestInput): NodeFile[] {
  return [...endpointFiles(settings, { masters }), ...(images.runtime === 'cri-o' ? registryFiles() : [])];
}

/** Only the kubelet, with no static pods. */
function workerFiles(input: ManifestInput, pki: ClusterPki): NodeFile[] {
  return [
    ...kubeletFiles(input, pki, WORKER),
    bootstrapFile(input.settings, pki),
    { path: relative(paths.MANIFESTS), directory: true },
  ];
}

/** The kubelet, the static pod manifests, and all files that they refer to. */
export function masterFiles(input: ManifestInput, pki: ClusterPki, node: string): NodeFile[] {
  const manifests = Object.entries(staticPods(input, node));
  return [
    ...secretFiles(input.settings, pki),
    ...kubeletFiles(input, pki, node),
    ...manifests.flatMap(([file, content]) => [
      secret(`${paths.MANIFESTS}/${file}`, content),
      // OpenShift's installer keeps a copy in the revision's directory, from which cluster-restore.sh takes it.
      secret(`${paths.RESOURCES}/${basename(file, '.yaml')}-1/${file}`, content),
    ]),
    ...rootShellFiles(node),
  ];
}

/** `/etc/hosts` for every node, with the current addresses. */
export function hosts(settings: LabSettings): string {
  const names = KNOWN_NODES.map((node) => {
    const endpoint = node === INFRA ? ` ${apiIntName(settings)} api.${settings.domain} ${REGISTRY}` : '';
    return `${currentAddress(settings, node)} ${node}${endpoint}\n`;
  });
  return `127.0.0.1 localhost\n${names.join('')}`;
}

/** OpenShift's static-pod-resources: the files that the pods mount, named after their source secrets. */
function secretFiles(settings: LabSettings, pki: ClusterPki): NodeFile[] {
  const pair = (dir: string, name: string) => [
    secret(`${dir}/tls.crt`, pki.read(`${name}.crt`)),
    secret(`${dir}/tls.key`, pki.read(`${name}.key`)),
  ];
  const bundle = (dir: string, name: string) => secret(`${dir}/ca-bundle.crt`, pki.read(`${name}.crt`));
  const { API_CERTS, API_POD, KCM_CERTS, KCM_POD } = paths;
  const tokens = `${API_POD}/secrets/bound-service-account-signing-key`;
  const signingKey = pki.read('service-account.key');
  return [
    ...SERVING_CERTIFICATES.flatMap((name) => pair(`${API_CERTS}/secrets/${name}-certkey`, name)),
    ...pair(`${API_CERTS}/secrets/aggregator-client`, 'aggregator-client'),
    bundle(`${API_CERTS}/configmaps/client-ca`, 'client-ca'),
    bundle(`${API_CERTS}/configmaps/aggregator-client-ca`, 'aggregator-signer'),
    ...pair(`${API_POD}/secrets/etcd-client`, 'etcd-client'),
    ...pair(`${API_POD}/secrets/kubelet-client`, 'kubelet-client'),
    secret(`${tokens}/service-account.key`, signingKey),
    secret(`${tokens}/service-account.pub`, pki.read('service-account.pub')),
    bundle(`${API_POD}/configmaps/etcd-serving-ca`, 'etcd-signer'),
    bundle(`${API_POD}/configmaps/kubelet-serving-ca`, 'csr-signer'),
    secret(AUDIT_POLICY, auditPolicy()),
    ...pair(`${KCM_CERTS}/secrets/csr-signer`, 'csr-signer'),
    secret(`${KCM_POD}/secrets/service-account-private-key/service-account.key`, signingKey),
    bundle(`${KCM_POD}/configmaps/serviceaccount-ca`, 'kube-apiserver-server-ca'),
    ...etcdFiles(pki),
    ...kubeconfigFiles(settings, pki),
    secret(paths.ETCD_BOOTSTRAP_MARK, ''),
    { path: relative(paths.AUDIT_DIR), directory: true, mode: 0o700 },
  ];
}

function etcdFiles(pki: ClusterPki): NodeFile[] {
  const names = MASTERS.flatMap((master) => [`etcd-peer-${master}`, `etcd-serving-${master}`]);
  return [
    secret(paths.ETCD_CA, pki.read('etcd-signer.crt')),
    secret(
      `${ETCD_SCRIPTS}/etcd-start.sh`,
      readFileSync(join(import.meta.dirname, '../static-pods/etcd-start.sh'), 'utf8'),
    ),
    ...names
      .flatMap((name) => [`${name}.crt`, `${name}.key`])
      .flatMap((file) =>
        [paths.ETCD_SECRETS, `${paths.ETCD_POD}/secrets/etcd-all-certs`].map((dir) =>
          secret(`${dir}/${file}`, pki.read(file)),
        ),
      ),
  ];
}

function kubeconfigFiles(settings: LabSettings, pki: ClusterPki): NodeFile[] {
  const internal = internalUrl(settings);
  const admin = (server: string, tlsServerName?: string) =>
    kubeconfigOf(pki, 'node-system-admin', { user: 'system:admin', server, tlsServerName });
  const component = (name: string) => kubeconfigOf(pki, name, { user: `system:${name}`, server: internal });
  return [
    secret(`${paths.NODE_KUBECONFIGS}/localhost.kubeconfig`, admin('https://localhost:6443')),
    secret(
      `${paths.NODE_KUBECONFIGS}/localhost-recovery.kubeconfig`,
      admin('https://localhost:6443', 'localhost-recovery'),
    ),
    secret(`${paths.NODE_KUBECONFIGS}/lb-int.kubeconfig`, admin(internal)),
    secret(`${paths.NODE_KUBECONFIGS}/lb-ext.kubeconfig`, admin(`https://api.${settings.domain}:6443`)),
    secret(
      `${paths.KCM_POD}/configmaps/kube-controller-manager-kubeconfig/kubeconfig`,
      component('kube-controller-manager'),
    ),
    secret(
      `${paths.SCHEDULER_POD}/configmaps/kube-scheduler-kubeconfig/kubeconfig`,
      component('kube-scheduler'),
    ),
    bootstrapFile(settings, pki),
  ];
}

/** The bootstrap kubeconfig, which a kubelet uses to request its first certificate. */
function bootstrapFile(settings: LabSettings, pki: ClusterPki): NodeFile {
  const server = internalUrl(settings);
  const content = kubeconfigOf(pki, 'node-bootstrapper', { user: 'kubelet', server });
  return secret(paths.BOOTSTRAP_KUBECONFIG, content);
}

function kubeconfigOf(
  pki: ClusterPki,
  certificate: string,
  access: Omit<KubeconfigParts, 'ca' | 'credential'>,
): string {
  return kubeconfig({ ...access, ca: pki.read(SERVER_CA), credential: pairOf(pki, certificate) });
}

function internalUrl(settings: LabSettings): string {
  return `https://${apiIntName(settings)}:6443`;
}

function kubeletFiles({ images }: ManifestInput, pki: ClusterPki, node: string): NodeFile[] {
  const authority = secret('/etc/kubernetes/kubelet-ca.crt', pki.read('kubelet-ca.crt'));
  if (images.runtime === 'cri-o') {
    const managed = machineConfigFiles(node === WORKER ? 'worker' : 'master');
    return [authority, ...managed, networkFile(NETWORK_DIRECTORY, node)];
  }
  const driver = cgroupDriver(hierarchies());
  return [
    authority,
    { path: 'etc/kubernetes/kubelet.conf', content: kubeletConfig(driver) },
    ...runtimeFiles(node, ['pause', 'etcd', 'hyperkube']),
    { path: 'etc/systemd/system/kubelet.service', content: kubeletUnit(node) },
    { path: `${WANTS}/kubelet.service`, link: '../kubelet.service' },
  ];
}

/** The pod network, and the unit that imports these images. */
export function runtimeFiles(node: string, images: readonly string[]): NodeFile[] {
  return [
    networkFile('etc/cni/net.d', node),
    { path: 'etc/systemd/system/lab-images.service', content: imagesUnit(images) },
  ];
}

function networkFile(directory: string, node: string): NodeFile {
  const index = KNOWN_NODES.findIndex((name) => name === node);
  return { path: `${directory}/10-lab.conflist`, content: podNetwork(index) };
}

/** Each node gets a /24 of the pod network. Without it the node never becomes Ready. */
function podNetwork(index: number): string {
  const ranges = [[{ subnet: `10.128.${index}.0/24` }]];
  return JSON.stringify({
    cniVersion: '1.0.0',
    name: 'lab',
    plugins: [
      {
        type: 'bridge',
        bridge: 'cni0',
        isGateway: true,
        ipMasq: false,
        hairpinMode: true,
        ipam: { type: 'host-local', ranges, routes: [{ dst: '0.0.0.0/0' }] },
      },
      { type: 'portmap', capabilities: { portMappings: true } },
    ],
  });
}

/** Makes kubectl and etcdctl work in root's shell on a master. */
function rootShellFiles(node: string): NodeFile[] {
  const { ca, cert, key } = paths.etcdCredential(node);
  const lines = [
    `export KUBECONFIG=${paths.NODE_KUBECONFIGS}/localhost.kubeconfig`,
    `export PATH=$PATH:${ETCD_TOOLS}`,
    `export ETCDCTL_CACERT=${ca} ETCDCTL_CERT=${cert} ETCDCTL_KEY=${key}`,
  ];
  return [
    { path: 'root', directory: true, mode: 0o700 },
    { path: 'root/.bashrc', content: `${lines.join('\n')}\n` },
  ];
}

function secret(path: string, content: string): NodeFile {
  return { path: relative(path), content, mode: 0o600 };
}

function relative(path: string): string {
  return path.replace(/^\//, '');
}
