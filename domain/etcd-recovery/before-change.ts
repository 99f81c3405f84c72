import { assess, type Assessment, targetOf } from '../cluster/etcd/assessment/assess.ts';
import type { EtcdMember, EtcdObservation, MemberView } from '../cluster/etcd/observation.ts';
import { valueOf } from '../cluster/reading.ts';
import { quorumLostObjection, readObjection, remediationObjection } from './guards/cluster.ts';
import { type Asking, clusterObjection } from './guards/guards.ts';
import type { EtcdPins, EtcdPlan, MemberPin } from './plan/pins.ts';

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

export function membershipOf(masters: MembersSeen[], pins: EtcdPins): Membership {
  if (!pins.target.member) return 'removed';
  const answers = new Set(pins.survivors.map((survivor) => membershipBy(survivor, masters, pins)));
  const [only] = answers;
  return only !== undefined && answers.size === 1 ? only : 'unclear';
}

function membershipBy(survivor: MemberPin, masters: MembersSeen[], pins: EtcdPins): Membership {
  const members = listHeardFrom(survivor, masters, pins.clusterId);
  const { member: pinned, newPeerUrl = '' } = pins.target;
  if (!members || !pinned) return 'unclear';
  const member = members.find(({ id }) => id === pinned.id);
  if (!member) return 'removed';
  if (isSame(member.peerUrls, pinned.peerUrls)) return 'listed';
  return isSame(member.peerUrls, [newPeerUrl]) ? 'updated' : 'changed';
}

/** A list counts only if it comes from the member and cluster in the plan, and includes that member. */
function listHeardFrom(
  { node, memberId }: MemberPin,
  masters: MembersSeen[],
  clusterId: string,
): EtcdMember[] | undefined {
  const view = masters.find(({ name }) => name === node)?.view;
  if (!view?.self.known || !view.members.known) return undefined;
  const { self, members } = view;
  const isPinned = self.value.clusterId === clusterId && self.value.memberId === memberId;
  return isPinned && members.value.some(({ id }) => id === memberId) ? members.value : undefined;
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
export function objectionToChange(
  observation: EtcdObservation,
  { pins }: EtcdPlan,
  asking: Asking,
  touches: Touches = 'member',
): string | undefined {
  const membership = membershipOf(observation.masters, pins);
  const isAlreadySo = membership === 'removed' || membership === 'updated';
  if (touches === 'member' && pins.target.member && isAlreadySo) return undefined;
  const early = quorumLostObjection(observation) ?? readObjection(observation);
  return (
    early?.because ?? fateObjection(membership, pins) ?? clusterAndPins(observation, pins, asking, membership)
  );
}

function fateObjection(membership: Membership, { target }: EtcdPins): string | undefined {
  if (membership === 'listed' || membership === 'removed') return undefined;
  const status = membership === 'unclear' ? 'has an unclear status' : 'has a different peer URL now';
  return `member ${target.member?.id ?? ''} ${status}`;
}

function clusterAndPins(
  observation: EtcdObservation,
  pins: EtcdPins,
  asking: Asking,
  membership: Membership,
): string | undefined {
  const assessment = assess(observation);
  const standing =
    clusterObjection(assessment, pins.target.node, asking) ?? remediationObjection(observation);
  return standing?.because ?? pinObjection(assessment, pins, membership === 'removed');
}

/** Checks that the cluster still matches the approved plan parameters. */
function pinObjection(assessment: Assessment, pins: EtcdPins, isGone: boolean): string | undefined {
  const { target, survivors, clusterId, executor } = pins;
  const { survey } = assessment;
  if (survey.clusterId !== clusterId) return `this is cluster ${survey.clusterId}, not ${clusterId}`;
  if (executor.node === target.node || executor.memberId === target.member?.id)
    return 'the change would run through the target member itself';
  const alive = survey.survivors.map(({ memberId }) => memberId);
  const missing = survivors.find(({ memberId }) => !alive.includes(memberId));
  if (missing) return `${missing.node} no longer responds as member ${missing.memberId}`;
  return targetPinObjection(assessment, target, isGone);
}

/** If the member is gone, its slot must still be empty: a member that joined since was not approved for removal. */
function targetPinObjection(
  assessment: Assessment,
  target: EtcdPins['target'],
  isGone: boolean,
): string | undefined {
  const found = targetOf(assessment);
  const expected = isGone ? undefined : target.member?.id;
  if (found?.fault.node !== target.node || found.fault.member?.id !== expected)
    return `${expected === undefined ? 'the missing member' : `member ${expected}`} on ${target.node} is not the current fault`;
  const node = valueOf(found.standing.master.node);
  return node?.uid === target.nodeUid && isSame(node.internalIps, target.addresses)
    ? undefined
    : `Node ${target.node} was recreated or changed its addresses since the plan was made`;
}

function isSame(left: string[], right: string[]): boolean {
  return left.toSorted().join(' ') === right.toSorted().join(' ');
}
