import { assess, type Assessment, targetOf } from '../../cluster/etcd/assessment/assess.ts';
import type { EtcdObservation } from '../../cluster/etcd/observation.ts';
import { quorumGuardOf } from '../../cluster/etcd/operator/kind.ts';
import { evidenceFrom, valueOf } from '../../cluster/reading.ts';
import { describeQuorumImpact } from '../../cluster/topology.ts';
import {
  checkQuorum,
  checkRequiredReadings,
  checkSnapshotTools,
  checkTopology,
  hasArbiter,
  kindOf,
  type OverrideOwnerRef,
} from '../../run/etcd/preflight.ts';
import { type EtcdPreflightFailure, refuseFor } from '../../run/etcd/refusals.ts';
import type { EtcdPolicy } from '../../run/policy/policy.ts';
import { preflightFailure } from '../../run/refusals.ts';
import type { DecisionInput } from '../../run/runbook.ts';
import { type Decision, propose, type Refuse, type Wait } from '../../run/verdict.ts';
import type { PlanInput } from './plan/build-parameters.ts';
import type { EtcdPlan } from './plan/parameters.ts';
import { planEtcdRecovery } from './plan/plan.ts';
import { strategyFor } from './plan/strategy.ts';
import { checkEtcdCluster } from './preflight/index.ts';
import {
  checkCause,
  checkCertificatesRead,
  checkLayout,
  checkLearnerSpace,
  checkMachine,
  checkRepairable,
  checkSnapshotSpace,
  checkTargetNode,
} from './preflight/target.ts';
import {
  failingWait,
  graceWait,
  joiningWait,
  machineWait,
  platformWait,
  rolloutWait,
  sightingWait,
} from './preflight/waits.ts';

export interface EtcdDecision extends DecisionInput<EtcdObservation, EtcdPolicy> {
  /** Identifies this run as an override owner, so that its own override does not block it. Absent if it has none. */
  owner?: OverrideOwnerRef;
}

/**
 * Decides whether and how to replace or repair one etcd member. All of these checks must pass, in this order; the first
 * failure determines the verdict:
 *
 * 1. The observation is recent (`EvidenceIncomplete`), the topology is standard (`TopologyNotSupported`), and etcd has
 *    quorum (`QuorumLost`).
 * 2. All required data was read (`ApiUnreachable`, `EvidenceIncomplete`).
 * 3. The release is supported (`UnsupportedRelease`).
 * 4. The survivors agree (`SurvivorsDisagree`), there are no alarms (`EtcdOutOfSpace`, `EtcdDataCorrupt`), exactly one
 *    master is broken (`EtcdHealthy`, `TwoMembersBad`, `TwoCandidates`, `UnknownNode`), and its member is identified by
 *    address (`NoMemberMatches`).
 * 5. The operator is managed, and nothing else has disabled its quorum guard (`OperatorUnmanaged`, `ForeignOverride`).
 * 6. There are no unexpected members (`LearnerInTheWay`, `UnexpectedMemberCount`), and every survivor is healthy
 *    (`LeaderUnclear`, `SurvivorLagging`, `OtherMasterUnhealthy`).
 * 7. No remediation, upgrade, machine config rollout or revision rollout is in progress. The run waits, then refuses.
 * 8. The node is Ready and its kubelet authenticates (`NodeNotReady`, `KubeletNotAuthenticated`), and its data can be
 *    quarantined (`EtcdLayoutUnsupported`).
 * 9. The member has failed permanently, with one cause shown by two independent signals (`MemberTransientlyBad`,
 *    `NotAnEtcdFault`, `FaultNotExplained`), for two minutes unless it cannot heal by itself.
 * 10. The Machine is eligible and up to date (`MachineUnfit`, `MachineNeverFollowed`), and the operator's grace period
 *     has passed.
 * 11. There are tools and space for a snapshot, and a key for its copy (`EtcdToolMissing`, `NoRoomForSnapshot`,
 *     `SnapshotRecipientMissing`).
 *
 * Without an operator, checks 3, 5 and 10 do not apply, the kubelet only has to respond, and only a fault that a new
 * member repairs gets a plan (`ManualRepairNeeded`).
 */
export function decideEtcdRecovery(decision: EtcdDecision): Decision<EtcdPlan> {
  const { observation, policy } = decision;
  const early = checkObservation(decision);
  if (early) return refuseFor(early);
  const found = kindOf(observation);
  if ('reason' in found) return refuseFor(found);

  const assessment = assess(observation);
  const failure = checkEtcdCluster(assessment, decision.request.node, decision);
  if (failure) return refuseFor(failure);
  const target = targetOf(assessment);
  const held = platformWait(assessment, policy) ?? (target ? rolloutWait : joiningWait)(assessment, policy);
  if (held) return held;
  if (!target) return refuseFor(nothingToRepair(assessment));
  const input = { ...target, assessment, kind: found.kind, decision };
  return targetVerdict(input) ?? preflightRefusal(input) ?? proceed(input);
}

function checkObservation({ observation }: EtcdDecision): EtcdPreflightFailure | undefined {
  const other = checkTopology(observation);
  return (
    (hasArbiter(observation) ? undefined : other) ??
    checkQuorum(observation) ??
    other ??
    checkRequiredReadings(observation)
  );
}

/** Should be unreachable: an earlier check handles an observation without a broken master. */
function nothingToRepair({ observation }: Assessment): EtcdPreflightFailure {
  return preflightFailure('EvidenceIncomplete', `no master of ${observation.cluster} needs repair`, [
    { fact: 'no master is broken', source: 'the observation' },
  ]);
}

/** Checks that concern only the broken master; undefined if all pass. */
function targetVerdict({ state, fault, assessment, decision }: PlanInput): Wait | Refuse | undefined {
  const { policy } = decision;
  const strategy = strategyFor(fault, policy);
  const early = checkTargetNode(state, assessment.observation) ?? checkLayout(state);
  if (early) return refuseFor(early);
  const failing = failingWait(assessment, fault);
  if (failing) return failing;
  const failure =
    checkCause(fault, state) ??
    checkRepairable(fault, state, assessment.observation) ??
    checkMachine(state, assessment, strategy) ??
    checkCertificatesRead(state);
  if (failure) return refuseFor(failure);
  return (
    sightingWait(assessment, fault, policy) ??
    machineWait(assessment, state, { strategy, policy }) ??
    graceWait(assessment, fault, policy)
  );
}

function preflightRefusal(input: PlanInput): Refuse | undefined {
  const { state, fault, assessment, decision } = input;
  const room =
    checkSnapshotTools(assessment.clusterView.survivors.map(({ master }) => [master.name, master.host])) ??
    checkSnapshotSpace(assessment) ??
    checkLearnerSpace(state, assessment, strategyFor(fault, decision.policy));
  return room && refuseFor(room);
}

function proceed(input: PlanInput): Decision<EtcdPlan> {
  const { fault, assessment } = input;
  const plan = planEtcdRecovery(input);
  if ('reason' in plan) return refuseFor(plan);
  const { clusterView, observation, memberStates } = assessment;
  const healthy = memberStates.filter((one) => one.state === 'healthy').length;
  const count = { voters: clusterView.voters.length, healthy };
  const quorumImpact = evidenceFrom(
    'counted',
    describeQuorumImpact(count, fault.member?.learner ? 'removed' : changeOf(plan)),
  );
  const operator = valueOf(observation.operator);
  const guardState =
    operator && quorumGuardOf(operator).gate === 'shut' ? 'active' : 'not reported as active';
  const quorumGuard = {
    fact: `the operator's quorum guard is ${guardState}`,
    source: observation.operator.source,
  };
  return propose(plan, [...fault.signals, ...quorumImpact, ...(operator ? [quorumGuard] : [])]);
}

function changeOf({ steps, pins: params }: EtcdPlan): 'remove' | 'removed' | 'keep' {
  if (steps.some(({ id }) => id === 'remove-member')) return 'remove';
  return params.strategy === 'replace' ? 'removed' : 'keep';
}
