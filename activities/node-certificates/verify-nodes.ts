import { isLeaseFresh } from '../../domain/cluster/kubelet/identity.ts';
import { platformOf } from '../../domain/platform/index.ts';
import type { ActivityResult } from '../../domain/run/activities.ts';
import { forEachConcurrently } from '../../lib/for-each-concurrently.ts';
import type { ClusterRegistry } from '../cluster-registry.ts';
import { parseNode } from '../cluster/parse-objects.ts';
import { type ClusterAccess, withApi } from '../connections/api/cluster-api.ts';
import type { Kubernetes } from '../connections/api/kubernetes.ts';
import { listNodeLeases, listNodes } from '../connections/objects/reads.ts';
import { failure, messageOf } from '../failure.ts';
import { waitUntilStable } from '../wait-until-stable.ts';
import { accessNodes } from './nodes.ts';
import { apiNow, queryKubelet } from './query-node.ts';
import { retryWithBackoff } from './retry-with-backoff.ts';

const POLL_MS = 2000;
const CONCURRENCY = 10;
const MAX_SHOWN = 10;

/** Throws `NotYetHealthy` with the unmet conditions. */
export async function proveNodesServe(
  registry: ClusterRegistry,
  clusterAccess: ClusterAccess,
  {
    nodes,
    soakMs,
    timeoutMs,
  }: {
    cluster: string;
    nodes: string[];
    soakMs: number;
    timeoutMs: number;
  },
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
      failure('NotYetHealthy', `the nodes failed verification after ${timeoutMs / 1000} s: ${missing}`);
    await waitUntilStable(checkOnce, timeoutError, { soakMs, timeoutMs, pollMs: POLL_MS, signal });
    const all = nodes.length === 1 ? nodes[0]! : `${nodes.length} nodes`;
    const { cli } = platformOf(access.cluster);
    const proofs = [
      `${all}: Ready for ${soakMs / 1000} s, with Leases renewed within 40 s`,
      `${all}: the kubelet presents a serving certificate, which \`${cli} logs\` and \`${cli} exec\` require`,
    ];
    return { changed: false, sentence: proofs.join('; '), proofs };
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
