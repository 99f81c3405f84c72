import { elapsedMs } from '../../cluster/etcd/sighting.ts';
import type { EtcdPolicy } from '../../etcd-recovery/policy.ts';
import { duration } from '../../pages/markdown.ts';
import type { ApprovalMode } from '../../run/policy.ts';
import { listOf } from '../../text.ts';
import { timeText } from '../facts.ts';
import { restoredAt } from '../pasts.ts';
import type { Against } from '../refusals.ts';
import { highestRevision, lastWriteIn, reachedIn, silentIn, type Survey } from '../survey.ts';

/** Preflight checks that quorum is lost everywhere and will not return on its own. */

export function quorumObjection(survey: Survey): Against | undefined {
  const led = reachedIn(survey).filter(({ answer }) => answer?.hasLeader);
  if (led.length > 0)
    return [
      'EtcdHasQuorum',
      `quorum is not lost: etcd on ${listOf(led.map(({ name }) => name))} has a leader`,
    ];
  if (survey.apiReads)
    return ['QuorumElsewhere', 'the API can still read from etcd, so the unreachable members have quorum'];
  const unread = survey.masters.filter(({ name, seen }) => !seen.known && !silentIn(survey).includes(name));
  if (unread.length === 0) return undefined;
  return [
    'EvidenceIncomplete',
    `the etcd state on ${listOf(unread.map(({ name }) => name))} could not be read`,
  ];
}

/** Two unreachable masters look like the other side of a partition. One alone accepts no writes unless restored. */
export function silenceObjection(
  survey: Survey,
  off: string[],
  approvals: ApprovalMode,
): Against | undefined {
  const silent = silentIn(survey);
  const names = listOf(silent);
  if (reachedIn(survey).length === 0)
    return ['MastersSilent', 'no master is reachable; they may all be starting'];
  const alive = signOfLife(survey, off);
  if (alive !== undefined) return ['MastersSilent', alive];
  const mayBeRestored = silent.length > 0 && restoredAt(survey) > highestRevision(survey);
  if (silent.length < 2 && !mayBeRestored) return undefined;
  if (!silent.every((name) => off.includes(name))) {
    const may =
      silent.length < 2
        ? 'a cluster from an earlier restore may be running there'
        : 'they may have quorum behind a network partition';
    return ['MastersSilent', `no response from ${names}: ${may}`];
  }
  if (approvals === 'signed') return undefined;
  return [
    'SignaturesNeeded',
    `two people must sign that ${names} will stay off, but approvals for ${survey.cluster} are not signed`,
  ];
}

/** Evidence that etcd is running on an unreachable master, or that a machine declared off is on. */
export function signOfLife(survey: Survey, off: string[]): string | undefined {
  const peers = reachedIn(survey).flatMap((master) => master.peers);
  for (const { name, seen } of survey.masters) {
    if (seen.known) continue;
    const ports = new Set(peers.filter(({ node }) => node === name).map(({ port }) => port));
    if (ports.has('open')) return `SSH to ${name} fails, but etcd is running there and cannot be fenced`;
    const isOn = ports.has('refused') || /Connection refused|Permission denied|Host key/.test(seen.why);
    if (isOn && off.includes(name)) return `${name} is not powered off: its address responds`;
  }
  return undefined;
}

/** Why the run must keep waiting. `firstSeen`: when this run first observed the ongoing loss of quorum. */
export function tooEarly(
  survey: Survey,
  firstSeen: string,
  { quorumAwayForMs, seenForMs }: EtcdPolicy,
): string | undefined {
  const boots = reachedIn(survey).map(({ bootedAt }) => Date.parse(bootedAt));
  // The masters' clocks may be ahead. Without evidence of a write, only this run's observations count.
  const lostAt = Math.min(Date.parse(lastWriteIn(survey) ?? firstSeen), Date.parse(firstSeen));
  const due = Math.max(lostAt, ...boots) + quorumAwayForMs;
  if (Date.parse(survey.at) < due)
    return `the masters may just be restarting, which can take ${duration(quorumAwayForMs)}: no plan is made before ${timeText(new Date(due).toISOString())}`;
  if (elapsedMs(firstSeen, survey.at) >= seenForMs) return undefined;
  return `quorum loss must be observed twice, ${duration(seenForMs)} apart`;
}
