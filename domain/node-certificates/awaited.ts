import { clientSigner, servingSigner } from '../cluster/kubelet/names.ts';
import { isLive } from './choice.ts';
import type { AwaitingNode, StrangeRequests } from './look.ts';
import { judgeFor, type KnownNode, type KubeletRequest } from './predicate.ts';

/** A waiting kubelet submits a new CSR every 15 minutes, so CSRs older than this are stale. */
export const remnantAfterMs = 3_600_000;

/**
 * Finds the Nodes that are waiting for certificates, and the CSRs that no kubelet in the cluster could have submitted.
 * `now` is in ms on the API server's clock. Pass approved CSRs too: they show that older ones are stale.
 */
export function awaitedBy(
  nodes: readonly KnownNode[],
  requests: readonly KubeletRequest[],
  now: number,
): { nodes: AwaitingNode[]; strangers: StrangeRequests[] } {
  const judge = judgeFor(nodes);
  const fitting = new Map<string, KubeletRequest[]>();
  const strange: [because: string, name: string][] = [];
  for (const request of requests) {
    if (!isRecent(request, now)) continue;
    const judgement = judge(request);
    if (judgement.fits) {
      const key = `${judgement.kind} ${judgement.node}`;
      const others = fitting.get(key);
      if (others) others.push(request);
      else fitting.set(key, [request]);
    } else if (request.state === 'Pending') strange.push([judgement.because, request.name]);
  }
  const pending = (kind: 'client' | 'serving', name: string) =>
    countWaiting(fitting.get(`${kind} ${name}`) ?? []);
  return {
    nodes: nodes
      .map(({ name, isMaster, ready }) => ({
        name,
        isMaster,
        ready,
        pending: { client: pending('client', name), serving: pending('serving', name) },
      }))
      .toSorted((one, other) => Number(other.isMaster) - Number(one.isMaster) || compare(one, other)),
    strangers: grouped(strange),
  };
}

function isRecent(request: KubeletRequest, now: number): boolean {
  const isKubelets = request.signerName === clientSigner || request.signerName === servingSigner;
  return isKubelets && isLive(request) && now - Date.parse(request.createdAt) <= remnantAfterMs;
}

/** Counts the pending CSRs that are newer than the last approved one. */
function countWaiting(requests: KubeletRequest[]): number {
  const times = requests.filter(({ state }) => state === 'Approved').map(timeOf);
  const since = times.reduce((latest, time) => Math.max(latest, time), -Infinity);
  return requests.filter((request) => request.state === 'Pending' && timeOf(request) > since).length;
}

function timeOf({ createdAt }: KubeletRequest): number {
  return Date.parse(createdAt);
}

function compare({ name: one }: AwaitingNode, { name: other }: AwaitingNode): number {
  return one < other ? -1 : Number(one > other);
}

const kindsAtMost = 8;
const examplesAtMost = 3;

/** Anyone with the bootstrap credential can create thousands of CSRs, so only a few are listed. */
function grouped(strange: [because: string, name: string][]): StrangeRequests[] {
  const groups = new Map<string, StrangeRequests>();
  for (const [because, name] of strange) {
    const isKnown = groups.has(because) || groups.size < kindsAtMost;
    const key = isKnown ? because : 'that do not match for other reasons';
    const group = groups.get(key) ?? { because: key, count: 0, examples: [] };
    group.count += 1;
    if (group.examples.length < examplesAtMost) group.examples.push(name);
    groups.set(key, group);
  }
  return [...groups.values()];
}
