import type { Assessment } from '../../../cluster/etcd/assessment/assess.ts';
import type { Fault } from '../../../cluster/etcd/assessment/fault.ts';
import type { MemberState } from '../../../cluster/etcd/assessment/member-state.ts';
import { memberStateFacts } from '../../../cluster/etcd/facts.ts';
import { isMachineStale } from '../../../cluster/etcd/operator/machines.ts';
import { isBlockedBy } from '../../../cluster/etcd/operator/rollout.ts';
import { elapsedMs } from '../../../cluster/etcd/sighting.ts';
import { type Evidence, factOf } from '../../../cluster/reading.ts';
import { platformOf } from '../../../platform/index.ts';
import type { Strategy } from '../../../run/etcd/parameters.ts';
import { checkRemediation } from '../../../run/etcd/preflight.ts';
import { refuse } from '../../../run/etcd/refusals.ts';
import type { EtcdPolicy } from '../../../run/policy/policy.ts';
import { checkUpdates } from '../../../run/preflight/updates.ts';
import { type Refuse, type Wait, wait } from '../../../run/verdict.ts';
import { recoveryOn } from '../platforms.ts';

/** How long the fault has been observed without interruption. */
function seenMs({ sighting, observation }: Assessment): number {
  return sighting ? elapsedMs(sighting.since, observation.at) : 0;
}

/** When the fault will have been observed for this long. */
function seenUntilMs(assessment: Assessment, durationMs: number): number {
  return Date.parse(assessment.observation.at) - seenMs(assessment) + durationMs;
}

/** Upgrades, machine config rollouts and remediations restart masters, so they must finish first. */
export function platformWait(assessment: Assessment, policy: EtcdPolicy): Wait | Refuse | undefined {
  const { observation } = assessment;
  const verdict = seenMs(assessment) < policy.patienceMs ? wait : refuse;
  const found = checkRemediation(observation) ?? checkUpdates(observation);
  return found && verdict(found.reason, found.because, found.evidence);
}

/** Waits for a rollout, which restarts members, unless only the broken member blocks it: then it would never finish. */
export function rolloutWait(assessment: Assessment, policy: EtcdPolicy): Wait | Refuse | undefined {
  const { rollOut, fault, sighting, observation } = assessment;
  if (!rollOut || rollOut.state === 'settled') return undefined;
  const stalledMs = sighting ? elapsedMs(sighting.rollOutSince, observation.at) : 0;
  if (fault && isBlockedBy(rollOut, fault.node) && stalledMs >= policy.rollOutStandstillMs) return undefined;
  const evidence = [
    { fact: `etcd operator rollout at ${rollOut.position}`, source: observation.operator.source },
  ];
  const keepWaiting = seenMs(assessment) < policy.patienceMs;
  const overdue = keepWaiting ? '' : ', and the rollout has not finished in time';
  const because = `the etcd operator is rolling out a revision${overdue}`;
  return (keepWaiting ? wait : refuse)('RollOutInProgress', because, evidence);
}

/** A learner at its master's address means that the operator or a person is adding the member back. */
export function joiningWait(assessment: Assessment, policy: EtcdPolicy): Wait | Refuse | undefined {
  const joining = assessment.memberStates.find(({ state }) => state === 'joining');
  if (!joining) return undefined;
  const evidence = memberStateFacts(assessment.memberStates);
  const because = `the member on ${joining.master.name} has been added and is catching up`;
  return seenMs(assessment) < policy.patienceMs
    ? wait('OperatorHealing', because, evidence)
    : refuse('LearnerInTheWay', `${because}, but has not become a voter`, evidence);
}

/** After this time, the kubelet's restart backoff is long enough for an observation to see a crash loop. */
const loopShowsWithinMs = 2 * 60_000;

/** A member that just failed, with a cause on disk or in its log, may be crash-looping. Later checks will show. */
export function failingWait(assessment: Assessment, fault: Fault): Wait | undefined {
  const isExplained = fault.signals.some(({ origin }) => origin !== 'etcd');
  if (fault.cause !== 'transient' || !isExplained || seenMs(assessment) >= loopShowsWithinMs)
    return undefined;
  const because = `${fault.sentence}; it failed only moments ago, so further checks will show whether the failure persists`;
  return wait('SeenOnlyOnce', because, fault.signals, seenUntilMs(assessment, loopShowsWithinMs));
}

/**
 * No restart brings data back, if both etcd's log and its files show that the data is unusable. An operator may replace
 * the member itself, and its caches hide a failure for a while, so there the fault must still be confirmed.
 */
function cannotHeal({ observation }: Assessment, { cause, signals }: Fault): boolean {
  if (platformOf(observation).members.promotesLearners) return false;
  const origins = new Set(signals.map(({ origin }) => origin));
  return (cause === 'data-lost' || cause === 'data-corrupt') && origins.has('log') && origins.has('files');
}

export function sightingWait(assessment: Assessment, fault: Fault, policy: EtcdPolicy): Wait | undefined {
  if (seenMs(assessment) >= policy.seenForMs || cannotHeal(assessment, fault)) return undefined;
  const because = `${fault.sentence}; observed only once so far, and must be confirmed ${policy.seenForMs / 1_000} s later`;
  return wait('SeenOnlyOnce', because, fault.signals, seenUntilMs(assessment, policy.seenForMs));
}

export function machineWait(
  assessment: Assessment,
  { master }: MemberState,
  { strategy, policy }: { strategy: Strategy; policy: EtcdPolicy },
): Wait | Refuse | undefined {
  const { observation, clusterView } = assessment;
  if (strategy !== 'replace' || !isMachineStale(master, observation.masters, clusterView.voters))
    return undefined;
  const evidence: Evidence[] = [
    factOf(master.machine, `Machine of ${master.name}`, (machine) =>
      machine.state === 'present'
        ? `${machine.name} has ${machine.addresses.join(', ') || 'no address'}`
        : 'none',
    ),
    factOf(master.node, `Node ${master.name}`, ({ internalIps }) => `has ${internalIps.join(', ')}`),
  ];
  const because = `the Machine of ${master.name} does not have its node's address yet, and the operator does not add a member until it does`;
  return seenMs(assessment) < policy.machinePatienceMs
    ? wait('MachineLags', because, evidence)
    : refuse('MachineNeverFollowed', because, evidence);
}

/** The operator may recover the cluster on its own, which took two minutes when measured. */
export function graceWait(assessment: Assessment, fault: Fault, policy: EtcdPolicy): Wait | undefined {
  const graceMs = recoveryOn(assessment.observation).graceMs(policy);
  if (graceMs === undefined || seenMs(assessment) >= graceMs) return undefined;
  const because = `${fault.sentence}; the operator has ${graceMs / 1_000} s to fix it automatically`;
  return wait('OperatorGrace', because, fault.signals, seenUntilMs(assessment, graceMs));
}
