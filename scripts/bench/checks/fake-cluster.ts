import { components } from '../../../domain/cluster/host/programs.ts';
import { clientCertificatePath } from '../../../domain/cluster/kubelet/names.ts';
import { certificate } from '../../../test/activities/support/certificates.ts';
import { gatewayResponses } from '../../../test/activities/support/etcd/etcdctl-output.ts';
import {
  machineObject,
  nodeObject,
  operatorObject,
  podObject,
  poolObject,
  versionObject,
} from '../../../test/activities/support/etcd/platform.ts';
import { healthyOutput } from '../../../test/activities/support/stub-transport.ts';

export const masters: Record<string, { address: string }> = {
  'master-0': { address: '192.0.2.10' },
  'master-1': { address: '192.0.2.11' },
  'master-2': { address: '192.0.2.12' },
};
const names = Object.keys(masters);
const addresses = Object.values(masters).map(({ address }) => address);

/** Sized like a real master: 80 kB of pods and a 12 kB Node. The worker ignores the filler. */
const pods = Array.from({ length: 40 }, (_, number) => ({
  metadata: { name: `pod-${number}`, namespace: 'openshift-any', filler: 'x'.repeat(1900) },
}));
const filler = 'x'.repeat(12_000);

const kinds =
  /^\/(?:api|apis\/[^/]+)\/[^/]+\/(?:namespaces\/(?<place>[^/]+)\/)?(?<kind>[^/]+)(?:\/(?<name>.+))?$/;

/** The response of a healthy OpenShift cluster to a GET; undefined if the object does not exist. */
export function objectAt(url: string): object | undefined {
  const { pathname, searchParams } = new URL(url, 'https://false.test');
  const { place = '', kind = '', name } = kinds.exec(pathname)?.groups ?? {};
  if (kind === '') return others[pathname];
  if (name !== undefined) return objects[kind]?.(name);
  return { items: itemsOf(kind, place, searchParams) };
}

function itemsOf(kind: string, place: string, searchParams: URLSearchParams): object[] {
  if (kind === 'leases') return names.map(leaseNamed);
  const [, node] = /nodeName=([\w-]+)/.exec(searchParams.get('fieldSelector') ?? '') ?? [];
  return node === undefined ? (lists[`${place}/${kind}`] ?? []) : [mirrorPodOn(node), ...pods];
}

const groups = ['config.openshift.io', 'operator.openshift.io', 'machine.openshift.io'];
const others: Record<string, object> = {
  '/version': { gitVersion: 'v1.34.4' },
  '/apis': { groups: groups.map((name) => ({ name })) },
};

const namespace = 'openshift-etcd';
const configHash = 'c0ffee';

/** The mirror of the static pod in `kubeletScriptOutput`. */
function mirrorPodOn(node: string): object {
  return {
    metadata: { name: `etcd-${node}`, namespace, annotations: { 'kubernetes.io/config.mirror': configHash } },
    status: { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] },
  };
}

const nodes = names.map((name) => ({ ...nodeObject(name, masters[name]!.address), filler }));

const lists: Record<string, object[]> = {
  '/nodes': nodes,
  [`${namespace}/pods`]: names.map((name) => podObject(name, addresses)),
  'openshift-machine-api/machines': names.map((name) => machineObject(name, masters[name]!.address)),
  '/machineconfigpools': [poolObject('master'), poolObject('worker')],
};

function leaseNamed(name: string): object {
  const spec = { holderIdentity: name, renewTime: new Date().toISOString(), leaseDurationSeconds: 40 };
  return { metadata: { name }, spec };
}

const operator = () => operatorObject(names);
const objects: Record<string, (name: string) => object | undefined> = {
  nodes: (name) => nodes[names.indexOf(name)],
  leases: leaseNamed,
  secrets: (name) => ({ metadata: { name }, data: { token: 'c2VjcmV0' } }),
  etcds: operator,
  kubeapiservers: operator,
  kubecontrollermanagers: operator,
  kubeschedulers: operator,
  clusterversions: versionObject,
};

/** The output of `observe-kubelet.sh` on a master whose kubelet has its own certificate. */
export async function kubeletScriptOutput(node: string): Promise<Record<string, string>> {
  const username = `system:node:${node}`;
  const notAfter = new Date(Date.now() + 30 * 86_400_000);
  const { pem } = await certificate(`O=system:nodes, CN=${username}`, { notAfter });
  const hash = 'a'.repeat(64);
  const server = 'https://api-int.false.test:6443';
  return healthyOutput({
    nodeName: node,
    nodeTime: new Date().toISOString(),
    'identity.accepted': 'yes',
    'identity.detail': 'yes',
    'identity.username': username,
    certState: 'present',
    certLink: 'kubelet-client-1.pem',
    certPem: pem,
    'kubeconfig.state': 'present',
    'kubeconfig.sha256': hash,
    'kubeconfig.server': server,
    'kubeconfig.caSha256': hash,
    'kubeconfig.certificatePath': clientCertificatePath,
    'kubeconfig.keyPath': clientCertificatePath,
    'manifest.0.file': 'etcd-pod.yaml',
    'manifest.0.sha256': hash,
    'manifest.0.changed': '1763800000',
    'manifest.0.body': `metadata: {name: etcd, namespace: ${namespace}}`,
    pods: JSON.stringify([{ namespace, name: `etcd-${node}`, state: 'SANDBOX_READY', hash: configHash }]),
    snapshot: '/home/core/assets/backup/snapshot.db',
    snapshotTaken: String(Math.floor(Date.now() / 1000)),
    accepted: 'yes',
    'bootstrap.state': 'present',
    'bootstrap.sha256': hash,
    'bootstrap.server': server,
    'bootstrap.caSha256': hash,
    'bootstrap.token': 'yes',
    ...memberOutput(node),
  });
}

/** The recorded responses of master-1, as this node's member would send them. */
function memberOutput(node: string): Record<string, string> {
  const { status, list: members = '', alarm: alarms, range: read } = gatewayResponses;
  const [, id] = new RegExp(`"ID":"(\\d+)","name":"${node}"`).exec(members) ?? [];
  const output: Record<string, string> = { member: 'asked' };
  for (const [query, body = ''] of Object.entries({ status, members, alarms, read })) {
    output[`member.${query}.code`] = '200 exit 0';
    output[`member.${query}.body`] = body
      .replace(/"member_id":"\d+"/, `"member_id":"${id}"`)
      .replaceAll(/127\.79\.0\.1(\d)/g, (_, number) => addresses[number - 1] ?? '');
  }
  return output;
}

/** The output of `observe-host.sh` on a healthy master, without its times and logs. */
export function hostScriptOutput({
  unit = '',
  certPem,
  nodeName,
}: Record<string, string>): Record<string, string> {
  const container = { namespace, state: 'CONTAINER_RUNNING', created: 1_763_800_000, restarts: 0 };
  return {
    containers: components
      .map((name) => JSON.stringify({ ...container, name, pod: `${name}-${nodeName}` }))
      .join('\n'),
    memory: 'MemTotal: 16000000 kB\nMemAvailable: 8000000 kB',
    'read.code': '200 exit 0',
    runtimeName: 'crio',
    kubelet: unit,
    runtime: unit,
    'disk.0': '1 120000000000 90000000000 60000000 59000000 /var/lib/etcd',
    certificates: `file /etc/kubernetes/pki/apiserver.crt\n${certPem}\n`.repeat(16),
    'readyz.code': '200 exit 0',
    'controller.code': '200 exit 0',
    'scheduler.code': '200 exit 0',
    'admission.0.code': '201 exit 0',
    'peer.0': 'master-0 2380',
  };
}
