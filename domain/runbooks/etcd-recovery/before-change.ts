import { assess, type Assessment, targetOf } from '../../cluster/etcd/assessment/assess.ts';
import { isStopped } from '../../cluster/etcd/assessment/signals.ts';
import type { EtcdMember, EtcdObservation, MemberView } from '../../cluster/etcd/observation.ts';
import { valueOf } from '../../cluster/reading.ts';
import { platformOf } from '../../platform/index.ts';
import type { MemberParameters, MemberRef } from '../../run/etcd/parameters.ts';
import { checkQuorum, checkRemediation, checkRequiredReadings } from '../../run/etcd/preflight.ts';
import type { EtcdParameters, EtcdPlan } from './plan/parameters.ts';
import { checkEtcdCluster, type PreflightOptions } from './preflight/index.ts';

/**
 * The status of the plan's member. If the response to a removal is lost, this shows whether the removal happened, so it
 * is never retried blindly.
 *
 * - `updated`: the member has the plan's new peer URL.
 * - `changed`: the member has a peer URL that is not in the plan.
 * - `unclear`: not every survivor was queried, or they disagree.
 */
export type Membership = 'listed' | 'removed' | 'updated' | 'changed' | 'unclear';

export interface MembersSeen {
  name: string;
  view: Pick<MemberView, 'self' | 'members'>;
}

export function membershipOf(masters: MembersSeen[], params: MemberParameters): Membership {
  if (!params.target.member) return 'removed';
  const results = new Set(params.survivors.map((survivor) => membershipBy(survivor, masters, params)));
  const [only] = results;
  return only !== undefined && results.size === 1 ? only : 'unclear';
}

function membershipBy(survivor: MemberRef, masters: MembersSeen[], params: MemberParameters): Membership {
  const members = trustedMemberList(survivor, masters, params.clusterId);
  const { member: planned, newPeerUrl = '' } = params.target;
  if (!members || !planned) return 'unclear';
  const member = members.find(({ id }) => id === planned.id);
  if (!member) return 'removed';
  if (isSame(member.peerUrls, planned.peerUrls)) return 'listed';
  return isSame(member.peerUrls, [newPeerUrl]) ? 'updated' : 'changed';
}

/** A list counts only if it comes from the member and cluster in the plan, and includes that member. */
function trustedMemberList(
  { node, memberId }: MemberRef,
  masters: MembersSeen[],
  clusterId: string,
): EtcdMember[] | undefined {
  const view = masters.find(({ name }) => name === node)?.view;
  if (!view?.self.known || !view.members.known) return undefined;
  const { self, members } = view;
  const isExpected = self.value.clusterId === clusterId && self.value.memberId === memberId;
  return isExpected && members.value.some(({ id }) => id === memberId) ? members.value : undefined;
}

/**
 * What the step is about to change. `member`: the plan's member, by ID, if there is one. `data`: the data on the
 * target's disk, whichever member it now belongs to.
 */
export type Touches = 'member' | 'data';

/**
 * Returns why the approved change must not be made now, or undefined. Runs immediately before the change, because the
 * plan may be hours old, and after a second failure the change would cause an outage.
 *
 * A membership change that was already made passes: the step detects it by member ID and does nothing. Moving data does
 * not check an ID, so it could take the data of a healthy member that has joined since.
 */
export function checkBeforeChange(
  observation: EtcdObservation,
  { pins: params }: EtcdPlan,
  options: PreflightOptions,
  touches: Touches = 'member',
): string | undefined {
  const membership = membershipOf(observation.masters, params);
  const isAlreadySo = membership === 'removed' || membership === 'updated';
  if (touches === 'member' && params.target.member && isAlreadySo) return undefined;
  const early = checkQuorum(observation) ?? checkRequiredReadings(observation);
  return (
    early?.because ??
    checkMembership(membership, params) ??
    (touches === 'member' ? checkStopped(observation, params) : undefined) ??
    checkClusterAndParameters(observation, params, options, membership)
  );
}

/** An etcd that can still start would lead a cluster of its own once its member is removed. */
function checkStopped({ masters }: EtcdObservation, params: EtcdParameters): string | undefined {
  const target = masters.find(({ name }) => name === params.target.node);
  return (target && isStopped(target)) || !platformOf(params).members.startsWithoutData
    ? undefined
    : `etcd on ${params.target.node} is not known to be stopped, and could start a second cluster`;
}

function checkMembership(membership: Membership, { target }: EtcdParameters): string | undefined {
  if (membership === 'listed' || membership === 'removed') return undefined;
  const status = membership === 'unclear' ? 'has an unclear status' : 'has a different peer URL now';
  return `member ${target.member?.id ?? ''} ${status}`;
}

function checkClusterAndParameters(
  observation: EtcdObservation,
  params: EtcdParameters,
  options: PreflightOptions,
  membership: Membership,
): string | undefined {
  const assessment = assess(observation);
  const failure = checkEtcdCluster(assessment, params.target.node, options) ?? checkRemediation(observation);
  return failure?.because ?? checkParameters(assessment, params, membership === 'removed');
}

/** Checks that the cluster still matches the approved plan parameters. */
function checkParameters(
  assessment: Assessment,
  params: EtcdParameters,
  isGone: boolean,
): string | undefined {
  const { target, survivors, clusterId, executor } = params;
  const { clusterView } = assessment;
  if (clusterView.clusterId !== clusterId)
    return `this is cluster ${clusterView.clusterId}, not ${clusterId}`;
  if (executor.node === target.node || executor.memberId === target.member?.id)
    return 'the change would run through the target member itself';
  const alive = clusterView.survivors.map(({ memberId }) => memberId);
  const missing = survivors.find(({ memberId }) => !alive.includes(memberId));
  if (missing) return `${missing.node} no longer responds as member ${missing.memberId}`;
  return checkTargetUnchanged(assessment, target, isGone);
}

/** If the member is gone, its slot must still be empty: a member that joined since was not approved for removal. */
function checkTargetUnchanged(
  assessment: Assessment,
  target: EtcdParameters['target'],
  isGone: boolean,
): string | undefined {
  const found = targetOf(assessment);
  const expected = isGone ? undefined : target.member?.id;
  const member = expected === undefined ? 'the missing member' : `member ${expected}`;
  if (found?.fault.node !== target.node || found.fault.member?.id !== expected)
    return `${member} on ${target.node} is not the current fault`;
  const node = valueOf(found.state.master.node);
  return node?.uid === target.nodeUid && isSame(node.internalIps, target.addresses)
    ? undefined
    : `Node ${target.node} was recreated or changed its addresses since the plan was made`;
}

export function isSame(left: string[], right: string[]): boolean {
  return left.toSorted().join(' ') === right.toSorted().join(' ');
}
