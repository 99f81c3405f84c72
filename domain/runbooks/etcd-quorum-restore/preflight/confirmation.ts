import { isDataRejected } from '../../../cluster/etcd/assessment/signals.ts';
import { elapsedMs } from '../../../cluster/etcd/sighting.ts';
import { quorumOf } from '../../../cluster/topology.ts';
import { duration } from '../../../pages/markdown.ts';
import type { EtcdPolicy } from '../../../run/policy/policy.ts';
import { timeText } from '../../../text.ts';
import {
  type Inspection,
  lastWriteIn,
  ownDirectory,
  type ReachableMaster,
  reachedIn,
} from '../inspection.ts';

/** The waits that tell a lost quorum from masters that are restarting. */

/** Why the run must keep waiting. `firstSeen`: when this run first observed the ongoing loss of quorum. */
export function reasonToWait(
  inspection: Inspection,
  firstSeen: string,
  { quorumAwayForMs, seenForMs }: EtcdPolicy,
): { because: string; untilMs: number } | undefined {
  if (hasNoQuorumWithout(inspection, hasLostData)) return undefined;
  // If etcd keeps rejecting its data, another observation would only repeat what its log already shows.
  const confirmMs = hasNoQuorumWithout(inspection, rejectsData) ? 0 : seenForMs;
  const boots = reachedIn(inspection).map(({ bootedAt }) => Date.parse(bootedAt));
  // The masters' clocks may be ahead. Without evidence of a write, only this run's observations count.
  const lostAt = Math.min(Date.parse(lastWriteIn(inspection) ?? firstSeen), Date.parse(firstSeen));
  const due = Math.max(lostAt, ...boots) + quorumAwayForMs;
  const untilMs = Math.max(due, Date.parse(firstSeen) + confirmMs);
  const [masters, fault] =
    inspection.masters.length === 1 ? ['the master', 'the failure of etcd'] : ['the masters', 'quorum loss'];
  if (Date.parse(inspection.at) < due) {
    const because = `${masters} may just be restarting, which can take ${duration(quorumAwayForMs)}: no plan is made before ${timeText(new Date(due).toISOString())}`;
    return { because, untilMs };
  }
  if (elapsedMs(firstSeen, inspection.at) >= confirmMs) return undefined;
  return { because: `${fault} must be observed twice, ${duration(confirmMs)} apart`, untilMs };
}

/**
 * Whether the other masters are too few for a quorum. False while a master is unreachable, because it may be starting
 * with the newest data.
 */
function hasNoQuorumWithout(inspection: Inspection, isOut: (master: ReachableMaster) => boolean): boolean {
  const reached = reachedIn(inspection);
  if (reached.length < inspection.masters.length) return false;
  const others = reached.filter((master) => !isOut(master));
  return others.every((master) => others.length < quorumFor(master));
}

/** A database may list a learner as a voter, so a member that lists only one other may have quorum alone. */
function quorumFor(master: ReachableMaster): number {
  const listed = ownDirectory(master)?.database?.members.length ?? 0;
  return listed < 3 ? 1 : quorumOf(listed);
}

function rejectsData({ leadsEmptyCluster, answer, listening, host }: ReachableMaster): boolean {
  return leadsEmptyCluster ?? (!answer && !listening && host !== undefined && isDataRejected(host));
}

/** The log alone may be about data that has since been replaced, so the files must agree with it. */
function hasLostData(master: ReachableMaster): boolean {
  if (!rejectsData(master)) return false;
  const { state, faults = [] } = master.host?.data ?? {};
  const own = ownDirectory(master);
  if (!own) return state === 'missing' || state === 'empty';
  return (
    !own.unknownFormat && (faults.length > 0 || !own.log || !own.database || own.database.stale === true)
  );
}
