import { peerUrl } from '../../cluster/etcd/addresses.ts';
import type { Assessment } from '../../cluster/etcd/assessment/assess.ts';
import type { Fault, FaultKind } from '../../cluster/etcd/assessment/fault.ts';
import type { Standing } from '../../cluster/etcd/assessment/standing.ts';
import type { Survey } from '../../cluster/etcd/assessment/survey.ts';
import { standingFacts } from '../../cluster/etcd/facts.ts';
import { isMemberId } from '../../cluster/etcd/member-id.ts';
import { etcdScripts } from '../../cluster/etcd/names.ts';
import type { MasterNode } from '../../cluster/etcd/observation.ts';
import type { OperatorKind } from '../../cluster/etcd/operator-kind.ts';
import type { Json } from '../../cluster/etcd/operator.ts';
import { canQuarantineBeside } from '../../cluster/etcd/quarantine.ts';
import { valueOf } from '../../cluster/reading.ts';
import { objection } from '../../run/refusals.ts';
import { remediatorsToPause } from '../../run/remediators/pausing.ts';
import { roomNeeded } from '../guards/target.ts';
import type { EtcdPolicy } from '../policy.ts';
import type { EtcdObjection } from '../refusals.ts';
import type { EtcdPins, MemberPin } from './pins.ts';
import { certificateCure, needsQuarantine, type Strategy, strategyFor } from './strategy.ts';

export interface PlanInput {
  standing: Standing;
  fault: Fault;
  assessment: Assessment;
  kind: OperatorKind;
  decision: { policy: EtcdPolicy; runId: string; scripts: Record<string, string> };
}

/** Scripts make every change on a master, including rollbacks, and the approval covers their contents. */
export function scriptsNeeded(fault: Fault, standing: Standing): string[] {
  return [
    ...Object.values(etcdScripts.always),
    ...(fault.member === undefined ? [] : [etcdScripts.changeMember]),
    ...(needsQuarantine(fault, standing) ? [etcdScripts.quarantine, etcdScripts.restore] : []),
  ];
}

/** Fails if a fact is missing, instead of guessing. */
export function pinsFor({
  standing,
  fault,
  assessment,
  kind,
  decision,
}: PlanInput): EtcdPins | EtcdObjection {
  const { survey, observation, rollOut } = assessment;
  const { standings } = assessment;
  const node = valueOf(standing.master.node);
  const survivors = memberPins(assessment);
  const executor = survivors.find(({ node: name }) => hasRoom(name, assessment) && name !== fault.node);
  const cause = mendable(fault);
  if (!node || !rollOut || !executor || !cause || !areIds(fault, survey, survivors)) {
    const because = 'the plan cannot be bound to one cluster, one target member and one surviving member';
    return objection('EvidenceIncomplete', because, standingFacts(standings));
  }
  const strategy = strategyFor(fault, decision.policy);
  return {
    runId: decision.runId,
    scripts: pick(decision.scripts, scriptsNeeded(fault, standing)),
    clusterId: survey.clusterId,
    cause,
    strategy,
    operator: kind,
    target: targetPin(fault, node, strategy),
    quarantineBeside: quarantineBeside(fault, standing),
    executor,
    survivors,
    certificates: certificateCure(standing, observation.at, { kind, rollOut }),
    overrides: overridesForm(valueOf(observation.operator)?.overrides),
    remediators: remediatorsToPause(valueOf(observation.remediators)),
    recipient: valueOf(observation.copies)?.recipient ?? '',
  };
}

function quarantineBeside(fault: Fault, standing: Standing): string[] {
  return needsQuarantine(fault, standing) && canQuarantineBeside(valueOf(standing.master.host))
    ? [fault.node]
    : [];
}

function targetPin({ node, member, address }: Fault, { uid, internalIps }: MasterNode, strategy: Strategy) {
  return {
    node,
    nodeUid: uid,
    addresses: internalIps,
    ...(member === undefined ? {} : { member: { id: member.id, peerUrls: member.peerUrls } }),
    ...(strategy === 'in-place' && address ? { newPeerUrl: peerUrl(address.to) } : {}),
  };
}

function areIds({ member }: Fault, { clusterId }: Survey, survivors: MemberPin[]): boolean {
  const ids = [clusterId, ...survivors.map(({ memberId }) => memberId), ...(member ? [member.id] : [])];
  return ids.every(isMemberId);
}

/** Undefined if there is no plan for this cause, in which case a preflight check has already failed. */
function mendable({ cause }: Fault): FaultKind | undefined {
  return cause === 'transient' || cause === 'host' || cause === 'unexplained' || cause === 'unseen'
    ? undefined
    : cause;
}

function memberPins({ survey }: Assessment): MemberPin[] {
  return survey.survivors.map(({ master, memberId }) => ({
    node: master.name,
    memberId,
    peerUrls: survey.members.find(({ id }) => id === memberId)?.peerUrls ?? [],
  }));
}

function hasRoom(node: string, assessment: Assessment): boolean {
  const survivor = assessment.survey.survivors.find(({ master }) => master.name === node);
  const free = survivor && valueOf(survivor.master.room)?.freeBytes;
  return free !== undefined && free >= roomNeeded(assessment);
}

function pick(scripts: Record<string, string>, names: string[]): Record<string, string> {
  return Object.fromEntries(names.map((name) => [name, scripts[name] ?? '']));
}

/** Empty differs from absent: anything but null counts as set, and blocks upgrades with "setting: []". */
export function overridesForm(overrides: Json | undefined): 'absent' | 'empty' | 'other keys' {
  if (overrides === undefined || overrides === null) return 'absent';
  return typeof overrides === 'object' && Object.keys(overrides).length === 0 ? 'empty' : 'other keys';
}
