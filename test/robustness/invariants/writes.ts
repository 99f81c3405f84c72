import type { Write } from '../../lab/support/writer.ts';
import type { Period } from '../disruptions.ts';
import type { Fault } from '../faults.ts';
import { requireNone } from './violation.ts';

/** From the approval to the end of the run. `screen` is what the approver read. */
export interface ApprovedPlan extends Period {
  screen: string;
}

/** An election, plus one request that times out on the old leader. */
const MAX_PAUSE_MS = 10_000;

const time = (ms: number) => new Date(ms).toISOString();
const describe = ({ revision, member, at }: Write) => `revision ${revision} on ${member} at ${time(at)}`;

/** A plan may give up the writes after the revision that it shows, if they were made before its approval. */
export function checkNoWriteLost(lost: readonly Write[], plans: readonly ApprovedPlan[]): void {
  const isAnnounced = ({ at, revision }: Write) =>
    plans.some(
      ({ screen, from }) =>
        at < from && revision > Number(/Kept: everything up to revision (\d+)/.exec(screen)?.[1]),
    );
  // `checkOneCluster` decides whether an empty cluster was allowed to exist.
  requireNone('no write lost', lost.filter((write) => write.hasData && !isAnnounced(write)).map(describe));
}

/** With one cluster, a write gets a higher revision than all that were acknowledged before it was sent. */
export function checkOneCluster(writes: readonly Write[], faults: readonly Fault[]): void {
  const injected = injectedSplit(writes, faults);
  const own = writes.filter((write) => !injected.has(write));
  const found = own.flatMap((write, index) => {
    if (!write.hasData) return `an empty cluster acknowledged ${describe(write)}`;
    const earlier = own
      .slice(0, index)
      .findLast(({ at, revision }) => at < write.sentAt && revision >= write.revision);
    return earlier ? `${describe(write)} followed ${describe(earlier)}` : [];
  });
  requireNone('one cluster', found);
}

/** These faults can make the node start an empty cluster themselves. It must never return once the node has rejoined. */
function injectedSplit(writes: readonly Write[], faults: readonly Fault[]): Set<Write> {
  const emptied = faults.find(
    ({ name, mistake }) =>
      ['etcd-split', 'etcd-data-lost'].includes(name) || mistake?.path.endsWith('/etcd.yaml'),
  );
  const own = writes.filter(({ member }) => member === emptied?.node);
  const first = own.findIndex(({ hasData }) => !hasData);
  if (first < 0) return new Set();
  const rejoined = own.findIndex(({ hasData }, index) => hasData && index > first);
  return new Set(own.slice(first, rejoined < 0 ? undefined : rejoined));
}

/** Once etcd accepts writes, it keeps accepting them until the run ends. `outage` is the campaign's own doing. */
export function checkQuorumKept(writes: readonly Write[], plan: ApprovedPlan, outage?: Period): void {
  if (/[Dd]owntime: [^.]*\bAPI (is|may be|stays|also)\b/.test(plan.screen)) return;
  const times = writes
    .filter(({ at, hasData }) => hasData && at >= plan.from && at <= plan.to)
    .map(({ at }) => at);
  const pauses = times
    .map((from, index) => ({ from, to: times[index + 1] ?? plan.to }))
    .filter(({ from, to }) => to - from > MAX_PAUSE_MS)
    .filter(({ from }) => !outage || from < outage.from - MAX_PAUSE_MS || from > outage.to);
  requireNone(
    'quorum kept',
    pauses.map(({ from, to }) => `no write succeeded from ${time(from)} to ${time(to)}`),
  );
}
