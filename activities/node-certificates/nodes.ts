import { isLeaseFresh } from '../../domain/cluster/kubelet/identity.ts';
import { clientSigner, servingSigner } from '../../domain/cluster/kubelet/names.ts';
import { valueOf } from '../../domain/cluster/reading.ts';
import { platformOf } from '../../domain/platform/index.ts';
import type { ActivityResult } from '../../domain/run/activities.ts';
import type { PendingCertificates } from '../../domain/runbooks/node-certificates/observation.ts';
import { summarizePendingCsrs } from '../../domain/runbooks/node-certificates/pending.ts';
import type { KnownNode } from '../../domain/runbooks/node-certificates/predicate.ts';
import { forEachConcurrently } from '../../lib/for-each-concurrently.ts';
import { parseNode } from '../cluster/control-plane/parse/objects.ts';
import { canI } from '../cluster/control-plane/read-permissions.ts';
import { mapReading, readingOf, unreadable } from '../cluster/control-plane/readings.ts';
import type { ClusterRegistry } from '../common/cluster-registry.ts';
import { failure, messageOf } from '../common/failure.ts';
import { verbatim } from '../common/redact.ts';
import { type SoakTimes, waitLimit, waitUntilStable } from '../common/wait-until-stable.ts';
import { withWorkers, workerAddress, type WorkerAddresses } from '../common/worker-access.ts';
import { type ClusterAccess, withApi } from '../connections/api/cluster-api.ts';
import type { Kubernetes } from '../connections/api/kubernetes.ts';
import type { ClusterConnection } from '../connections/cluster.ts';
import { withoutHostKey } from '../connections/node/known-hosts.ts';
import type { NodeObject } from '../connections/objects/objects.ts';
import { listFullNodes, listNodeLeases, listNodes } from '../connections/objects/reads.ts';
import { kubeletCsrs } from './csrs.ts';
import { apiNow, queryKubelet, retryWithBackoff } from './query-node.ts';

const source = 'GET nodes, certificatesigningrequests';
/** The activity times out after a minute. A slower one would be retried without ever reporting an unresponsive API. */
const RETRY_WINDOW_MS = 40_000;

const POLL_MS = 2000;
const CONCURRENCY = 10;
const MAX_SHOWN = 10;

/** A master whose Node was re-registered has no role label, so the inventory is checked too. */
function knownNodesIn(objects: NodeObject[], { masters }: ClusterConnection): KnownNode[] {
  const nodes = objects.map(parseKnownNode);
  for (const node of nodes) node.isMaster ||= Object.hasOwn(masters, node.name);
  return nodes;
}

export function parseKnownNode(object: NodeObject): KnownNode {
  const { isMaster, ready } = parseNode(object);
  return {
    name: verbatim(object.metadata?.name ?? '', 253),
    isMaster,
    ready,
    addresses: (object.status?.addresses ?? []).map(({ type = '', address = '' }) => ({
      type: verbatim(type, 40),
      address: verbatim(address, 253),
    })),
  };
}

/** Returns cluster access that covers these nodes, including worker nodes, and why any of them are unreachable. */
export async function accessNodes(
  registry: ClusterRegistry,
  access: ClusterAccess,
  api: Kubernetes,
  nodes: readonly string[],
  scripts?: Record<string, string>,
): Promise<{ access: ClusterAccess; listed: KnownNode[]; unreachable: Map<string, unknown> }> {
  const objects = await listFullNodes(api);
  const unreachable = new Map<string, unknown>();
  const workers: WorkerAddresses = {};
  for (const name of nodes.filter((node) => !Object.hasOwn(access.cluster.masters, node))) {
    const object = objects.find(({ metadata }) => metadata?.name === name);
    try {
      if (!object) throw failure('UnknownNode', `the cluster has no Node ${name}`);
      workers[name] = { address: workerAddress(access.cluster, object) };
    } catch (error) {
      unreachable.set(name, error);
    }
  }
  return {
    access: withWorkers(registry, access, workers, scripts),
    listed: knownNodesIn(objects, access.cluster),
    unreachable,
  };
}

/** Reduces thousands of CSRs to a few counts, because an activity's result is stored in the workflow history. */
export async function readAwaitedCertificates(access: ClusterAccess): Promise<PendingCertificates> {
  const until = Date.now() + RETRY_WINDOW_MS;
  const withRetry = <T>(work: () => Promise<T>) => retryWithBackoff(access.signal, work, until);
  const reading = await readingOf(
    withApi(access, async (api) => {
      const permissions = await readingOf(
        withRetry(() => readApprovalPermissions(api)),
        'SelfSubjectAccessReview',
      );
      const nodes = knownNodesIn(await withRetry(() => listFullNodes(api)), access.cluster);
      const requests = await withRetry(() => kubeletCsrs(api));
      return { ...summarizePendingCsrs(nodes, requests, apiNow(api)), powers: permissions };
    }),
    source,
  );
  const workers = (valueOf(reading)?.nodes ?? []).filter(({ isMaster }) => !isMaster).map(({ name }) => name);
  // With a broken SSH configuration the masters are unreachable too, so the runbook refuses anyway.
  const unknownHosts = await withoutHostKey(access.cluster, workers, access.signal).catch(() => []);
  access.signal.throwIfAborted();
  return {
    ...(unknownHosts.length > 0 && { withoutHostKey: unknownHosts }),
    nodes: mapReading(reading, ({ nodes }) => nodes),
    strangers: valueOf(reading)?.strangers ?? [],
    powers: reading.known ? reading.value.powers : unreadable(reading.why, 'SelfSubjectAccessReview'),
  };
}

async function readApprovalPermissions(api: Kubernetes) {
  const group = 'certificates.k8s.io';
  const [update, client, serving] = await Promise.all([
    canI(api, { group, resource: 'certificatesigningrequests', subresource: 'approval', verb: 'update' }),
    canI(api, { group, resource: 'signers', verb: 'approve', name: clientSigner }),
    canI(api, { group, resource: 'signers', verb: 'approve', name: servingSigner }),
  ]);
  return { approveClient: update && client, approveServing: update && serving };
}

/** Throws `NotYetHealthy` with the unmet conditions. */
export async function proveNodesServe(
  registry: ClusterRegistry,
  clusterAccess: ClusterAccess,
  { nodes, soakMs, timeoutMs }: SoakTimes & { nodes: string[] },
): Promise<ActivityResult & { proofs: string[] }> {
  const { signal } = clusterAccess;
  return withApi(clusterAccess, async (api) => {
    const { access } = await retryWithBackoff(signal, () => accessNodes(registry, clusterAccess, api, nodes));
    // Each node is verified only once: a kubelet does not lose a certificate that it just received.
    const serving = new Set<string>();
    const toFaults = (error: unknown) => {
      signal.throwIfAborted();
      return [messageOf(error)];
    };
    const checkServing = async (node: string): Promise<string[]> => {
      const { serves } = await queryKubelet({ access, api, runId: 'observe' }, node);
      if (!serves) return [`${node} has no serving certificate`];
      serving.add(node);
      return [];
    };
    const checkOnce = async () => {
      const missing = await notReady(api, nodes).catch(toFaults);
      const unchecked = missing.length === 0 ? nodes.filter((node) => !serving.has(node)) : [];
      await forEachConcurrently(unchecked, CONCURRENCY, async (node) => {
        missing.push(...(await checkServing(node).catch(toFaults)));
      });
      return { missing };
    };
    const timeoutError = (missing: string) =>
      failure(
        'NotYetHealthy',
        `the nodes failed verification after ${waitLimit(timeoutMs) / 1000} s: ${missing}`,
      );
    await waitUntilStable(checkOnce, timeoutError, {
      soakMs,
      timeoutMs,
      pollMs: POLL_MS,
      signal,
      goal: 'for the nodes to be Ready and serving',
      restored: 'the nodes are Ready and serving',
    });
    const all = nodes.length === 1 ? nodes[0]! : `${nodes.length} nodes`;
    const { cli } = platformOf(access.cluster);
    const postconditions = [
      `${all}: Ready for ${soakMs / 1000} s, with Leases renewed within 40 s`,
      `${all}: the kubelet presents a serving certificate, which \`${cli} logs\` and \`${cli} exec\` require`,
    ];
    return { changed: false, sentence: postconditions.join('; '), proofs: postconditions };
  });
}

async function notReady(api: Kubernetes, nodes: readonly string[]): Promise<string[]> {
  const [objects, leases] = await Promise.all([listNodes(api), listNodeLeases(api)]);
  const now = new Date(apiNow(api)).toISOString();
  const statuses = new Map(objects.map((object) => [object.metadata?.name, object]));
  const renewals = new Map(leases.map((lease) => [lease.metadata?.name, lease]));
  const missing = nodes.flatMap((name) => {
    const object = statuses.get(name);
    if (!object) return `Node ${name} not found`;
    const { ready, leaseRenewedAt } = parseNode(object, renewals.get(name));
    if (ready !== 'True') return `${name} is not Ready`;
    return isLeaseFresh(leaseRenewedAt, now) ? [] : `${name} is not renewing its Lease`;
  });
  const more = missing.length - MAX_SHOWN;
  return more > 0 ? [...missing.slice(0, MAX_SHOWN), `and ${more} more`] : missing;
}
