import { clientSigner, servingSigner } from '../../cluster/kubelet/names.ts';
import { isLive } from './choice.ts';
import type { NodeCsrStatus, UnmatchedCsrs } from './observation.ts';
import { createCsrMatcher, type KnownNode, type KubeletCsr } from './predicate.ts';

/** A waiting kubelet submits a new CSR every 15 minutes, so CSRs older than this are stale. */
export const staleCsrAfterMs = 3_600_000;

/**
 * Finds the Nodes that are waiting for certificates, and the CSRs that no kubelet in the cluster could have submitted.
 * `now` is in ms on the API server's clock. Pass approved CSRs too: they show that older ones are stale.
 */
export function summarizePendingCsrs(
  nodes: readonly KnownNode[],
  requests: readonly KubeletCsr[],
  now: number,
): { nodes: NodeCsrStatus[]; strangers: UnmatchedCsrs[] } {
  const matchCsr = createCsrMatcher(nodes);
  const matching = new Map<string, KubeletCsr[]>();
  const unmatched: [because: string, name: string][] = [];
  for (const request of requests) {
    if (!isRecent(request, now)) continue;
    const result = matchCsr(request);
    if (result.fits) {
      const key = `${result.kind} ${result.node}`;
      const others = matching.get(key);
      if (others) others.push(request);
      else matching.set(key, [request]);
    } else if (request.state === 'Pending') unmatched.push([result.because, request.name]);
  }
  const pending = (kind: 'client' | 'serving', name: string) =>
    countWaiting(matching.get(`${kind} ${name}`) ?? []);
  return {
    nodes: nodes
      .map(({ name, isMaster, ready }) => ({
        name,
        isMaster,
        ready,
        pending: { client: pending('client', name), serving: pending('serving', name) },
      }))
      .toSorted((one, other) => Number(other.isMaster) - Number(one.isMaster) || compare(one, other)),
    strangers: groupByReason(unmatched),
  };
}

function isRecent(request: KubeletCsr, now: number): boolean {
  const isKubelets = request.signerName === clientSigner || request.signerName === servingSigner;
  return isKubelets && isLive(request) && now - Date.parse(request.createdAt) <= staleCsrAfterMs;
}

/** Counts the pending CSRs that are newer than the last approved one. */
function countWaiting(requests: KubeletCsr[]): number {
  const times = requests.filter(({ state }) => state === 'Approved').map(timeOf);
  const since = times.reduce((latest, time) => Math.max(latest, time), -Infinity);
  return requests.filter((request) => request.state === 'Pending' && timeOf(request) > since).length;
}

function timeOf({ createdAt }: KubeletCsr): number {
  return Date.parse(createdAt);
}

function compare({ name: one }: NodeCsrStatus, { name: other }: NodeCsrStatus): number {
  return one < other ? -1 : Number(one > other);
}

const maxGroups = 8;
const maxExamples = 3;

/** Anyone with the bootstrap credential can create thousands of CSRs, so only a few are listed. */
function groupByReason(unmatched: [because: string, name: string][]): UnmatchedCsrs[] {
  const groups = new Map<string, UnmatchedCsrs>();
  for (const [because, name] of unmatched) {
    const isKnown = groups.has(because) || groups.size < maxGroups;
    const key = isKnown ? because : 'that do not match for other reasons';
    const group = groups.get(key) ?? { because: key, count: 0, examples: [] };
    group.count += 1;
    if (group.examples.length < maxExamples) group.examples.push(name);
    groups.set(key, group);
  }
  return [...groups.values()];
}
