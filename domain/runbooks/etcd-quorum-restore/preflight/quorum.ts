import { hostKeyFailures } from '../../../cluster/failure-reason.ts';
import { failedWith } from '../../../cluster/reading.ts';
import { quorumOf } from '../../../cluster/topology.ts';
import type { ApprovalMode } from '../../../run/policy/policy.ts';
import { listOf } from '../../../text.ts';
import { restoredAt } from '../data-directories.ts';
import {
  highestRevision,
  type Inspection,
  mastersWhere,
  ownDirectory,
  reachedIn,
  unreachableMasters,
} from '../inspection.ts';
import type { QuorumPreflightFailure } from '../refusals.ts';

/** Preflight checks that quorum is lost everywhere and will not return on its own. */

export function checkQuorumIsLost(inspection: Inspection): QuorumPreflightFailure | undefined {
  const led = mastersWhere(inspection, ({ answer }) => answer?.hasLeader);
  const unreachable = unreachableMasters(inspection);
  const withQuorum = unreachable.length > 0 ? 'the unreachable members have quorum' : 'quorum is not lost';
  const [state, conclusion] =
    inspection.masters.length === 1
      ? ['no restore is needed', 'it is running']
      : ['quorum is not lost', withQuorum];
  if (led.length > 0) return ['EtcdHasQuorum', `${state}: etcd on ${listOf(led)} has a leader`];
  if (inspection.apiReads) return ['QuorumElsewhere', `the API can still read from etcd, so ${conclusion}`];
  const unread = inspection.masters.filter(({ name, seen }) => !seen.known && !unreachable.includes(name));
  if (unread.length === 0) return undefined;
  return [
    'EvidenceIncomplete',
    `the etcd state on ${listOf(unread.map(({ name }) => name))} could not be read`,
  ];
}

/**
 * If the unreachable masters could form a quorum, they may be serving on the other side of a network partition. Fewer
 * masters than that cannot accept writes, unless a cluster was restored on them.
 */
export function checkUnreachableMasters(
  inspection: Inspection,
  off: string[],
  approvals: ApprovalMode,
): QuorumPreflightFailure | undefined {
  const unreachable = unreachableMasters(inspection);
  const names = listOf(unreachable);
  if (reachedIn(inspection).length === 0)
    return [
      'MastersSilent',
      unreachable.length === 1
        ? `${names} is unreachable; it may be starting`
        : 'no master is reachable; they may all be starting',
    ];
  const alive = signOfLife(inspection, off);
  if (alive !== undefined) return ['MastersSilent', alive];
  const mayBeRestored = unreachable.length > 0 && restoredAt(inspection) > highestRevision(inspection);
  const mayHaveQuorum = unreachable.length >= quorumOf(fewestVoters(inspection));
  if (!mayHaveQuorum && !mayBeRestored) return undefined;
  if (!unreachable.every((name) => off.includes(name))) {
    const may = mayHaveQuorum
      ? 'they may have quorum behind a network partition'
      : 'a cluster from an earlier restore may be running there';
    return ['MastersSilent', `no response from ${names}: ${may}`];
  }
  if (approvals === 'signed') return undefined;
  return [
    'SignaturesNeeded',
    `the approvers must sign that ${names} will stay off, but approvals for ${inspection.cluster} are not signed`,
  ];
}

/**
 * A cluster with five masters may have fewer than five members. Three are assumed, unless the readable data lists more.
 */
function fewestVoters(inspection: Inspection): number {
  const listed = reachedIn(inspection).flatMap(
    (master) => ownDirectory(master)?.database?.members.length ?? [],
  );
  return listed.length === 0 ? 3 : Math.max(3, Math.min(inspection.masters.length, ...listed));
}

/** Evidence that etcd is running on an unreachable master, or that a machine declared off may be on. */
export function signOfLife(inspection: Inspection, off: string[]): string | undefined {
  const peers = reachedIn(inspection).flatMap((master) => master.peers);
  for (const { name, seen } of inspection.masters) {
    if (seen.known) continue;
    const ports = new Set(peers.filter(({ node }) => node === name).map(({ port }) => port));
    if (ports.has('open')) return `SSH to ${name} fails, but etcd is running there and cannot be fenced`;
    if (!off.includes(name) || failedWith(seen, 'MachineBlank')) continue;
    if (ports.has('refused') || failedWith(seen, 'ConnectionFailed', 'LoginDenied', ...hostKeyFailures))
      return `${name} is not powered off: its address responds`;
    if (!failedWith(seen, 'NoResponse'))
      return `${name} may be running: SSH to it failed, but not with a connect timeout or a missing route`;
  }
  return undefined;
}
