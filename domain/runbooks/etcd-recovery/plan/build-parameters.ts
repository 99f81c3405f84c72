import { peerUrl } from '../../../cluster/etcd/addresses.ts';
import type { Assessment } from '../../../cluster/etcd/assessment/assess.ts';
import type { ClusterView } from '../../../cluster/etcd/assessment/cluster-view.ts';
import type { Fault, FaultKind } from '../../../cluster/etcd/assessment/fault.ts';
import type { MemberState } from '../../../cluster/etcd/assessment/member-state.ts';
import { memberStateFacts } from '../../../cluster/etcd/facts.ts';
import { isMemberId } from '../../../cluster/etcd/member-id.ts';
import { etcdScripts } from '../../../cluster/etcd/names.ts';
import type { MasterNode } from '../../../cluster/etcd/observation.ts';
import type { OperatorKind } from '../../../cluster/etcd/operator/kind.ts';
import { canQuarantineBeside, dataDirectoriesOf } from '../../../cluster/etcd/quarantine.ts';
import { valueOf } from '../../../cluster/reading.ts';
import { ifDefined } from '../../../if-defined.ts';
import { onPlatform } from '../../../platform/index.ts';
import { type MemberRef, overridesForm, type Strategy } from '../../../run/etcd/parameters.ts';
import type { EtcdPreflightFailure } from '../../../run/etcd/refusals.ts';
import type { EtcdPolicy } from '../../../run/policy/policy.ts';
import { preflightFailure } from '../../../run/refusals.ts';
import { remediatorsToPause } from '../../../run/remediators.ts';
import { pinScripts } from '../../../run/step.ts';
import { recoveryOn } from '../platforms.ts';
import { withSnapshotSpace } from '../preflight/target.ts';
import type { EtcdParameters } from './parameters.ts';
import { certificateRenewal, needsQuarantine, strategyFor } from './strategy.ts';

export interface PlanInput {
  state: MemberState;
  fault: Fault;
  assessment: Assessment;
  kind: OperatorKind | undefined;
  decision: { policy: EtcdPolicy; runId: string; scripts: Record<string, string> };
}

/** Scripts make every change on a master, including rollbacks, and the approval covers their contents. */
function scriptsNeeded({ fault, state, assessment: { observation } }: PlanInput): string[] {
  return [
    ...Object.values(etcdScripts.always),
    ...(fault.member === undefined ? [] : [etcdScripts.changeMember]),
    ...(needsQuarantine(fault, state, observation) ? [etcdScripts.quarantine, etcdScripts.restore] : []),
    ...recoveryOn(observation).joinScripts,
  ];
}

/** Fails if a fact is missing, instead of guessing. */
export function parametersFor(input: PlanInput): EtcdParameters | EtcdPreflightFailure {
  const { state, fault, assessment, kind, decision } = input;
  const { clusterView, observation, rollOut, memberStates } = assessment;
  const node = valueOf(state.master.node);
  const survivors = memberRefs(assessment);
  const withSpace = withSnapshotSpace(assessment).filter((name) => name !== fault.node);
  const executor = survivors.find((survivor) => withSpace.includes(survivor.node));
  const cause = repairableCause(fault);
  if (!node || !executor || !cause || !areIds(fault, clusterView, survivors)) {
    const because = 'the plan cannot be bound to one cluster, one target member and one surviving member';
    return preflightFailure('EvidenceIncomplete', because, memberStateFacts(memberStates));
  }
  const strategy = strategyFor(fault, decision.policy);
  return {
    ...onPlatform(observation),
    runId: decision.runId,
    scripts: pinScripts(decision.scripts, scriptsNeeded(input)),
    clusterId: clusterView.clusterId,
    cause,
    strategy,
    ...(kind && { operator: kind }),
    target: targetParameters(input, node, strategy),
    quarantineBeside: quarantineBeside(input),
    ...dataDirectoriesOf([[fault.node, valueOf(state.master.host)]]),
    executor,
    survivors,
    ...deferredIn(assessment),
    certificates: certificateRenewal(state, observation.at, { kind, rollOut }),
    overrides: overridesForm(valueOf(observation.operator)?.overrides),
    remediators: remediatorsToPause(valueOf(observation.remediators)),
    recipient: valueOf(observation.copies)?.recipient ?? '',
  };
}

function deferredIn({ deferred }: Assessment): Pick<EtcdParameters, 'deferred'> {
  return deferred.length > 0 ? { deferred } : {};
}

function quarantineBeside({ fault, state, assessment }: PlanInput): string[] {
  return needsQuarantine(fault, state, assessment.observation) &&
    canQuarantineBeside(valueOf(state.master.host))
    ? [fault.node]
    : [];
}

function targetParameters(
  { fault: { node, member, address }, state }: PlanInput,
  { uid, internalIps }: MasterNode,
  strategy: Strategy,
) {
  const newPeerUrl =
    strategy === 'in-place' && address ? peerUrl(address.to) : valueOf(state.master.host)?.peerUrl;
  return {
    node,
    nodeUid: uid,
    addresses: internalIps,
    ...(member === undefined ? {} : { member: { id: member.id, peerUrls: member.peerUrls } }),
    ...ifDefined({ newPeerUrl }),
  };
}

function areIds({ member }: Fault, { clusterId }: ClusterView, survivors: MemberRef[]): boolean {
  const ids = [clusterId, ...survivors.map(({ memberId }) => memberId), ...(member ? [member.id] : [])];
  return ids.every(isMemberId);
}

/** Undefined if there is no plan for this cause, in which case a preflight check has already failed. */
function repairableCause({ cause }: Fault): FaultKind | undefined {
  return cause === 'transient' || cause === 'host' || cause === 'unexplained' || cause === 'unseen'
    ? undefined
    : cause;
}

function memberRefs({ clusterView }: Assessment): MemberRef[] {
  return clusterView.survivors.map(({ master, memberId }) => ({
    node: master.name,
    memberId,
    peerUrls: clusterView.members.find(({ id }) => id === memberId)?.peerUrls ?? [],
  }));
}
