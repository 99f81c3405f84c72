import { elapsedMs } from '../../cluster/etcd/sighting.ts';
import type { EtcdPolicy } from '../../etcd-recovery/policy.ts';
import { duration } from '../../pages/markdown.ts';
import type { ApprovalMode } from '../../run/policy.ts';
import { listOf } from '../../text.ts';
import { timeText } from '../facts.ts';
import { restoredAt } from '../pasts.ts';
import type { Against } from '../refusals.ts';
import { highestRevision, lastWriteIn, reachedIn, silentIn, type Survey } from '../survey.ts';

/** Whether the quorum is lost, everywhere and for good. */

export function quorumObjection(survey: Survey): Against | undefined {
  const led = reachedIn(survey).filter(({ answer }) => answer?.hasLeader);
  if (led.length > 0)
    return [
      'EtcdHasQuorum',
      `the quorum is there: etcd on ${listOf(led.map(({ name }) => name))} has a leader`,
    ];
  if (survey.apiReads)
    return [
      'QuorumElsewhere',
      'the API still reads from etcd, so members that are out of reach have a quorum',
    ];
  const unread = survey.masters.filter(({ name, seen }) => !seen.known && !silentIn(survey).includes(name));
  if (unread.length === 0) return undefined;
  return [
    'EvidenceIncomplete',
    `what is left of etcd on ${listOf(unread.map(({ name }) => name))} could not be read`,
  ];
}

/** Two silent masters look exactly like the other side of a partition. One alone takes no writes, unless it was restored. */
export function silenceObjection(
  survey: Survey,
  off: string[],
  approvals: ApprovalMode,
): Against | undefined {
  const silent = silentIn(survey);
  const names = listOf(silent);
  if (reachedIn(survey).length === 0) return ['MastersSilent', 'no master answers; they may all be starting'];
  const alive = signOfLife(survey, off);
  if (alive !== undefined) return ['MastersSilent', alive];
  const mayBeRestored = silent.length > 0 && restoredAt(survey) > highestRevision(survey);
  if (silent.length < 2 && !mayBeRestored) return undefined;
  if (!silent.every((name) => off.includes(name))) {
    const may =
      silent.length < 2
        ? 'an earlier restore may serve there'
        : 'they may have the quorum behind a partition';
    return ['MastersSilent', `nothing answers on ${names}: ${may}`];
  }
  if (approvals === 'signed') return undefined;
  return [
    'SignaturesNeeded',
    `two people must sign that ${names} will stay off, and approvals of ${survey.cluster} are not signed`,
  ];
}

/** Of a silent master's etcd, or of a machine that is said to be off. */
export function signOfLife(survey: Survey, off: string[]): string | undefined {
  const peers = reachedIn(survey).flatMap((master) => master.peers);
  for (const { name, seen } of survey.masters) {
    if (seen.known) continue;
    const ports = new Set(peers.filter(({ node }) => node === name).map(({ port }) => port));
    if (ports.has('open')) return `ssh to ${name} fails, but its etcd runs, and cannot be fenced`;
    const isOn = ports.has('refused') || /Connection refused|Permission denied|Host key/.test(seen.why);
    if (isOn && off.includes(name)) return `${name} is not off: its address answers`;
  }
  return undefined;
}

/** What is still waited for. `firstSeen`: since when every look of this run has missed the quorum. */
export function tooEarly(
  survey: Survey,
  firstSeen: string,
  { quorumAwayForMs, seenForMs }: EtcdPolicy,
): string | undefined {
  const boots = reachedIn(survey).map(({ bootedAt }) => Date.parse(bootedAt));
  // The masters' clocks may be ahead, and without any sign of a write only our own looks count.
  const lostAt = Math.min(Date.parse(lastWriteIn(survey) ?? firstSeen), Date.parse(firstSeen));
  const due = Math.max(lostAt, ...boots) + quorumAwayForMs;
  if (Date.parse(survey.at) < due)
    return `the masters may only be restarting, which may take ${duration(quorumAwayForMs)}: there is no plan before ${timeText(new Date(due).toISOString())}`;
  if (elapsedMs(firstSeen, survey.at) >= seenForMs) return undefined;
  return `the loss of the quorum must be seen twice, ${duration(seenForMs)} apart`;
}
