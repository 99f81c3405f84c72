import { clientSigner, servingSigner } from '../../domain/cluster/kubelet/names.ts';
import { valueOf } from '../../domain/cluster/reading.ts';
import type { PendingCertificates } from '../../domain/runbooks/node-certificates/observation.ts';
import { summarizePendingCsrs } from '../../domain/runbooks/node-certificates/pending.ts';
import { canI } from '../cluster/read-permissions.ts';
import { mapReading, readingOf, unreadable } from '../cluster/readings.ts';
import { type ClusterAccess, withApi } from '../connections/api/cluster-api.ts';
import type { Kubernetes } from '../connections/api/kubernetes.ts';
import { withoutHostKey } from '../connections/node/known-hosts.ts';
import { listFullNodes } from '../connections/objects/reads.ts';
import { kubeletCsrs } from './csrs.ts';
import { knownNodesIn } from './nodes.ts';
import { apiNow } from './query-node.ts';
import { retryWithBackoff } from './retry-with-backoff.ts';

const source = 'GET nodes, certificatesigningrequests';
/** The activity times out after a minute. A slower one would be retried without ever reporting an unresponsive API. */
const RETRY_WINDOW_MS = 40_000;

/** Reduces thousands of CSRs to a few counts, because an activity's result is stored in the workflow history. */
export async function readAwaitedCertificates(access: ClusterAccess): Promise<PendingCertificates> {
  const until = Date.now() + RETRY_WINDOW_MS;
  const withRetry = <T>(work: () => Promise<T>) => retryWithBackoff(access.signal, work, until);
  const reading = await readingOf(
    withApi(access, async (api) => {
      const powers = await readingOf(
        withRetry(() => readApprovalPermissions(api)),
        'SelfSubjectAccessReview',
      );
      const nodes = knownNodesIn(await withRetry(() => listFullNodes(api)), access.cluster);
      const requests = await withRetry(() => kubeletCsrs(api));
      return { ...summarizePendingCsrs(nodes, requests, apiNow(api)), powers };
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
