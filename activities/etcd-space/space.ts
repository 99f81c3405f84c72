import type { ActivityResult } from '../../domain/run/activities.ts';
import { spaceForDefragmentation } from '../../domain/runbooks/etcd-space/disk-space.ts';
import type { EtcdSpaceParameters } from '../../domain/runbooks/etcd-space/parameters.ts';
import { sizeOf } from '../../domain/text.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';
import { failure } from '../failure.ts';
import { reportWaiting } from '../heartbeat.ts';
import type { MemberMeasurement } from './measure.ts';
import { callMember, measureIdleMembers } from './members.ts';

/** Longer than the script waits for a member. */
const DEFRAGMENT_MS = 1_180_000;
const DISARM_MS = 60_000;

/** Defragments the next fragmented member. The leader goes last. */
export async function defragmentNext(
  access: ClusterAccess,
  pins: EtcdSpaceParameters,
): Promise<ActivityResult & { done: boolean }> {
  const members = await measureIdleMembers(access, pins);
  // A learner rejects defragmentation requests.
  const large = members.filter((one) => !one.isLearner && isFragmented(one));
  const next = large.find(({ isLeader }) => !isLeader) ?? large[0];
  if (!next) return { changed: false, done: true, sentence: 'no member needs defragmentation' };
  const { node, inUseBytes } = next;
  const sizes = [defragmentedSizeLimit(next), spaceForDefragmentation(next)];
  reportWaiting([`etcd on ${node} is defragmenting ${sizeOf(inUseBytes)}`]);
  const values = await callMember(access, pins, node, ['defragment-etcd.sh', ...sizes], DEFRAGMENT_MS);
  const [before, after] = [Number(values['before']), Number(values['file'])].map(sizeOf);
  const changed = values['changed'] === 'yes';
  const sentence = `the etcd database on ${node} is ${after}${changed ? ` (was ${before})` : ''}, with ${sizeOf(inUseBytes)} in use`;
  return { changed, done: false, sentence };
}

export function isFragmented(member: MemberMeasurement): boolean {
  return member.fileBytes > defragmentedSizeLimit(member);
}

/** The approximate upper limit for the size of a freshly defragmented database. */
function defragmentedSizeLimit({ inUseBytes }: MemberMeasurement): number {
  return Math.ceil(1.05 * inUseBytes) + 16 * 1024 ** 2;
}

/** Disarms the alarm once no member would raise it again. */
export async function disarmNoSpace(
  access: ClusterAccess,
  pins: EtcdSpaceParameters,
): Promise<ActivityResult> {
  const members = await measureIdleMembers(access, pins);
  const full = members.find(isOverQuota);
  if (full)
    throw failure(
      'PreconditionFailed',
      `the etcd database on ${full.node} is ${sizeOf(full.fileBytes)}, and its quota is ${sizeOf(full.quotaBytes)}: the alarm would soon be raised again`,
    );
  const { node } = pins.executor;
  const { changed } = await callMember(access, pins, node, ['disarm-etcd.sh'], DISARM_MS);
  const sentence = changed === 'yes' ? 'the NOSPACE alarm was disarmed' : 'no NOSPACE alarm is active';
  return { changed: changed === 'yes', sentence };
}

/** Also true so close to the quota that the next large object would raise the alarm again. */
export function isOverQuota({ fileBytes, quotaBytes }: MemberMeasurement): boolean {
  return fileBytes >= 0.95 * quotaBytes;
}
