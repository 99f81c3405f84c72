import { isIP } from 'node:net';
import { parseNode } from '../../../activities/cluster/control-plane/parse/objects.ts';
import { parseRemediators } from '../../../activities/cluster/platform/parse-platform.ts';
import { apiPortOf } from '../../../activities/connections/api/cluster-api.ts';
import type { Kubernetes } from '../../../activities/connections/api/kubernetes.ts';
import { listAll } from '../../../activities/connections/objects/lists.ts';
import { internalAddress } from '../../../activities/connections/objects/node-address.ts';
import type {
  NodeObject,
  ObjectMeta,
  SecretObject,
} from '../../../activities/connections/objects/objects.ts';
import {
  listMachineHealthChecks,
  listMachines,
  listNodeHealthChecks,
  readClusterVersion,
} from '../../../activities/connections/objects/platform-reads.ts';
import {
  listApiServerPods,
  listFullNodes,
  orUndefined,
  readVersion,
} from '../../../activities/connections/objects/reads.ts';
import type { Remediator } from '../../../domain/cluster/platform-view.ts';
import { type Managed, managerOf } from '../../../domain/platform/cluster-api.ts';
import { setupFailed, setupRefused } from '../error.ts';
import { certificatesByFingerprint, readEndpoint } from '../files/kubeconfig.ts';

/** Cluster details that setup needs. */
export interface ClusterInfo extends Managed {
  /** The UID of kube-system, which uniquely identifies the cluster. */
  uid: string;
  /** `OpenShift 4.18.12`, `Kubernetes v1.33.2`. */
  release: string;
  /** Internal addresses by node name, primary address first. */
  masters: Record<string, string[]>;
  /** The address that runbooks connect to, by node name. */
  workers: Record<string, string>;
  /** Remediators that may replace or reboot a master. */
  healthChecks: Pick<Remediator, 'kind' | 'name'>[];
}

const masterLabels = ['node-role.kubernetes.io/master', 'node-role.kubernetes.io/control-plane'];
/** An arbiter has an etcd member, so the inventory lists it with the masters. */
const memberLabels = [...masterLabels, 'node-role.kubernetes.io/arbiter'];
const MAX_MASTERS = 100;

export async function inspectCluster(api: Kubernetes): Promise<ClusterInfo> {
  const [system, release, nodes] = await Promise.all([
    api.get<{ metadata?: ObjectMeta }>('/api/v1/namespaces/kube-system'),
    readRelease(api),
    listMasters(api),
  ]);
  const uid = system.metadata?.uid;
  if (!uid) throw setupFailed('The namespace kube-system has no UID, so the cluster cannot be identified.');
  if (nodes.length === 0) {
    throw setupRefused(
      'No masters were found in the cluster.',
      `\`cpr\` repairs only masters that are nodes of the cluster and have the label ${masterLabels.join(' or ')}. A hosted control plane has none.`,
      api.server,
    );
  }
  const masters = nodes.map((node) => [node.metadata?.name ?? '', addressesOf(node)] as const);
  return {
    uid,
    release,
    ...managerOf(nodes),
    masters: Object.fromEntries(masters),
    workers: await listWorkers(
      api,
      masters.map(([name]) => name),
    ),
    healthChecks: await listHealthChecks(api, nodes),
  };
}

async function listMasters(api: Kubernetes): Promise<NodeObject[]> {
  const found = await Promise.all(
    memberLabels.map((labelSelector) =>
      listAll<NodeObject>(api, '/api/v1/nodes', { labelSelector }, MAX_MASTERS),
    ),
  );
  const byName = new Map(found.flat().map((node) => [node.metadata?.name ?? '', node]));
  // The first entry is the default master, so it must run an API server.
  return [...byName.values()].toSorted(
    (a, b) =>
      Number(parseNode(b).isMaster) - Number(parseNode(a).isMaster) ||
      (a.metadata?.name ?? '').localeCompare(b.metadata?.name ?? '', 'en', { numeric: true }),
  );
}

async function listWorkers(api: Kubernetes, masters: string[]): Promise<ClusterInfo['workers']> {
  const workers = (await listFullNodes(api)).flatMap((node) => {
    const [name = '', address] = [node.metadata?.name, internalAddress(node)];
    return address === undefined || masters.includes(name) ? [] : [[name, address] as const];
  });
  return Object.fromEntries(workers);
}

/** A node may be on several networks. The kubelet's configured node IP is the one on the cluster network. */
function addressesOf({ metadata = {}, status = {} }: NodeObject): string[] {
  const own = metadata.annotations?.['alpha.kubernetes.io/provided-node-ip']?.split(',')[0];
  const internal = (status.addresses ?? []).flatMap(({ type, address }) =>
    type === 'InternalIP' && address ? [address] : [],
  );
  return own !== undefined && internal.includes(own) ? [own] : internal;
}

async function readRelease(api: Kubernetes): Promise<string> {
  const version = await orUndefined(readClusterVersion(api));
  const release = version?.status?.history?.find(({ state }) => state === 'Completed')?.version;
  return release ? `OpenShift ${release}` : `Kubernetes ${(await readVersion(api)).gitVersion ?? 'unknown'}`;
}

async function listHealthChecks(api: Kubernetes, nodes: NodeObject[]): Promise<ClusterInfo['healthChecks']> {
  const [machineChecks, nodeChecks, machines = []] = await Promise.all([
    listMachineHealthChecks(api),
    listNodeHealthChecks(api),
    listMachines(api),
  ]);
  const names = new Set(nodes.map(({ metadata }) => metadata?.name));
  const own = machines.filter(({ status }) => names.has(status?.nodeRef?.name));
  const seen = parseRemediators({
    machineChecks,
    nodeChecks,
    nodeLabels: labelsOf(nodes),
    // If a master's Machine is unknown, assume that any health check may select it.
    machineLabels: own.length === nodes.length ? labelsOf(own) : undefined,
  });
  return seen.filter(({ coversMasters }) => coversMasters).map(({ kind, name }) => ({ kind, name }));
}

/** Picks one address per master. If a master has several, keeps the one already in the inventory. */
export function chooseAddresses(
  masters: ClusterInfo['masters'],
  written: Record<string, { address: string }> = {},
): Record<string, string> {
  const chosen = Object.entries(masters).map(([name, addresses]) => {
    const before = written[name]?.address;
    if (before !== undefined && addresses.includes(before)) return [name, before] as const;
    const [first] = addresses;
    // A dual-stack Node has one address of each family, and lists the primary one first.
    const isUnambiguous = new Set(addresses.map((address) => isIP(address))).size === addresses.length;
    if (first !== undefined && isUnambiguous) return [name, first] as const;
    const problem = first ? `several internal addresses: ${addresses.join(', ')}` : 'no internal address';
    throw setupRefused(
      `${name} has ${problem}.`,
      `Set \`masters.${name}.address\` for this cluster in the inventory to the node's SSH address, then run the command again.`,
    );
  });
  return Object.fromEntries(chosen);
}

/** The API servers' ports that differ from the inventory, by node name. A master without a mirror pod keeps its port. */
export async function readChangedApiPorts(
  api: Kubernetes,
  written?: { masters: Record<string, { apiPort?: number }> },
): Promise<Record<string, number>> {
  const ports = (await listApiServerPods(api)).flatMap(
    ({ metadata: { name = '', namespace, annotations = {} } = {} }) => {
      const node = name.replace(/^kube-apiserver-/, '');
      const endpoint = annotations['kubeadm.kubernetes.io/kube-apiserver.advertise-address.endpoint'] ?? '';
      const [, port] = /:(\d+)$/.exec(endpoint) ?? [];
      return namespace === 'kube-system' && port !== undefined ? [[node, Number(port)] as const] : [];
    },
  );
  return Object.fromEntries(ports.filter(([node, port]) => port !== apiPortOf(written?.masters[node])));
}

function labelsOf(objects: { metadata?: ObjectMeta }[]): Record<string, string>[] {
  return objects.map(({ metadata }) => metadata?.labels ?? {});
}

const secretPath = '/api/v1/namespaces/openshift-kube-apiserver/secrets/node-kubeconfigs';

/**
 * Returns the CAs from the administrator's kubeconfig, plus the CAs of each master's localhost serving certificate,
 * which `cpr` needs when the API endpoint is down. The secret also holds an admin key; only certificates are returned.
 */
export async function buildCaBundle(api: Kubernetes, given: string): Promise<string> {
  const secret = await orUndefined(api.get<SecretObject>(secretPath));
  const bundles = Object.values(secret?.data ?? {}).flatMap(
    (file) => readEndpoint(Buffer.from(file, 'base64'))?.authorities ?? [],
  );
  // Matches `kube-apiserver-localhost-signer`, `…_localhost-serving-signer@…` (after rotation) and
  // `…_localhost-recovery-serving-signer@…`.
  const local = [...certificatesByFingerprint(bundles.join('\n'))].filter(([, { subject }]) =>
    /localhost/.test(subject),
  );
  const all = new Map([...certificatesByFingerprint(given), ...local]);
  return [...all.values()].map((certificate) => `${certificate.toString().trim()}\n`).join('');
}
