import { clientSigner, servingSigner } from '../../domain/cluster/kubelet/names.ts';
import { valueOf } from '../../domain/cluster/reading.ts';
import { awaitedBy } from '../../domain/node-certificates/awaited.ts';
import type { AwaitedCertificates } from '../../domain/node-certificates/look.ts';
import type { KubeletRequest } from '../../domain/node-certificates/predicate.ts';
import { mayI } from '../cluster/read-powers.ts';
import { mapReading, readingOf, unreadable } from '../cluster/readings.ts';
import { type Reach, withApi } from '../connections/api/cluster-api.ts';
import type { Kubernetes } from '../connections/api/kubernetes.ts';
import { withoutHostKey } from '../connections/node/known-hosts.ts';
import { readKnownNodes } from './nodes.ts';
import { patiently } from './patiently.ts';
import { kubeletRequests } from './requests.ts';

const source = 'GET nodes, certificatesigningrequests';
/** The activity times out after a minute. A slower one would be retried without ever reporting an unresponsive API. */
const PATIENCE_MS = 40_000;

/** Reduces thousands of CSRs to a few counts, because an activity's result is stored in the workflow history. */
export async function readAwaitedCertificates(reach: Reach): Promise<AwaitedCertificates> {
  const until = Date.now() + PATIENCE_MS;
  const ask = <T>(work: () => Promise<T>) => patiently(reach.signal, work, until);
  const seen = await readingOf(
    withApi(reach, async (api) => {
      const powers = await readingOf(
        ask(() => readApprovalPowers(api)),
        'SelfSubjectAccessReview',
      );
      const nodes = await ask(() => readKnownNodes(api, reach.cluster));
      const requests = await ask(() => allRequests(api));
      return { ...awaitedBy(nodes, requests, Date.now() + api.clockOffsetMs()), powers };
    }),
    source,
  );
  const workers = (valueOf(seen)?.nodes ?? []).filter(({ isMaster }) => !isMaster).map(({ name }) => name);
  // With a broken SSH configuration the masters are unreachable too, so the runbook refuses anyway.
  const unknownHosts = await withoutHostKey(reach.cluster, workers, reach.signal).catch(() => []);
  reach.signal.throwIfAborted();
  return {
    ...(unknownHosts.length > 0 && { withoutHostKey: unknownHosts }),
    nodes: mapReading(seen, ({ nodes }) => nodes),
    strangers: valueOf(seen)?.strangers ?? [],
    powers: seen.known ? seen.value.powers : unreadable(seen.why, 'SelfSubjectAccessReview'),
  };
}

async function allRequests(api: Kubernetes): Promise<KubeletRequest[]> {
  const all: KubeletRequest[] = [];
  for await (const request of kubeletRequests(api)) all.push(request);
  return all;
}

async function readApprovalPowers(api: Kubernetes) {
  const group = 'certificates.k8s.io';
  const [update, client, serving] = await Promise.all([
    mayI(api, { group, resource: 'certificatesigningrequests', subresource: 'approval', verb: 'update' }),
    mayI(api, { group, resource: 'signers', verb: 'approve', name: clientSigner }),
    mayI(api, { group, resource: 'signers', verb: 'approve', name: servingSigner }),
  ]);
  return { approveClient: update && client, approveServing: update && serving };
}
