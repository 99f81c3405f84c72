import { decimalId } from '../../domain/cluster/etcd/member-id.ts';
import type { EtcdSpacePins } from '../../domain/etcd-space/pins.ts';
import { roomForCopy } from '../../domain/etcd-space/room.ts';
import type { ActResult } from '../../domain/run/acts.ts';
import { sizeOf } from '../../domain/text.ts';
import type { Reach } from '../connections/api/cluster-api.ts';
import { failure } from '../failure.ts';
import { reportWaiting } from '../heartbeat.ts';
import type { MemberMeasured } from './measure.ts';
import { membersAtRest } from './members.ts';

/** Longer than the script waits for a member. */
const DEFRAGMENT_MS = 1_180_000;
const DISARM_MS = 60_000;

/** Defragments the next fragmented member. The leader goes last. */
export async function defragmentNext(
  reach: Reach,
  pins: EtcdSpacePins,
): Promise<ActResult & { done: boolean }> {
  const members = await membersAtRest(reach, pins);
  const next = nextOf(members);
  if (!next) return { changed: false, done: true, sentence: 'no member needs defragmentation' };
  const { node, inUseBytes } = next;
  const sizes = [smallEnough(next), roomForCopy(next)].map(String);
  reportWaiting([`etcd on ${node} is defragmenting ${sizeOf(inUseBytes)}`]);
  const said = await callMember(reach, pins, node, 'defragment-etcd.sh', DEFRAGMENT_MS, sizes);
  const [before, after] = [Number(said['before']), Number(said['file'])].map(sizeOf);
  const changed = said['changed'] === 'yes';
  const sentence = `the etcd database on ${node} is ${after}${changed ? ` (was ${before})` : ''}, with ${sizeOf(inUseBytes)} in use`;
  return { changed, done: false, sentence };
}

function nextOf(members: MemberMeasured[]): MemberMeasured | undefined {
  // A learner rejects defragmentation requests.
  const large = members.filter((one) => !one.isLearner && isFragmented(one));
  return large.find(({ isLeader }) => !isLeader) ?? large[0];
}

export function isFragmented(member: MemberMeasured): boolean {
  return member.fileBytes > smallEnough(member);
}

/** The approximate upper limit for the size of a freshly defragmented database. */
function smallEnough({ inUseBytes }: MemberMeasured): number {
  return Math.ceil(1.05 * inUseBytes) + 16 * 1024 ** 2;
}

/** Disarms the alarm once no member would raise it again. */
export async function disarmNoSpace(reach: Reach, pins: EtcdSpacePins): Promise<ActResult> {
  const members = await membersAtRest(reach, pins);
  const full = members.find(isOverQuota);
  if (full)
    throw failure(
      'PreconditionFailed',
      `the etcd database on ${full.node} is ${sizeOf(full.fileBytes)}, and its quota is ${sizeOf(full.quotaBytes)}: the alarm would soon be raised again`,
    );
  const { node } = pins.executor;
  const { changed } = await callMember(reach, pins, node, 'disarm-etcd.sh', DISARM_MS);
  const sentence = changed === 'yes' ? 'the NOSPACE alarm was disarmed' : 'no NOSPACE alarm is active';
  return { changed: changed === 'yes', sentence };
}

/** Also true so close to the quota that the next large object would raise the alarm again. */
export function isOverQuota({ fileBytes, quotaBytes }: MemberMeasured): boolean {
  return fileBytes >= 0.95 * quotaBytes;
}

function callMember(
  { lane, signal }: Reach,
  { members, clusterId, runId }: EtcdSpacePins,
  node: string,
  script: 'defragment-etcd.sh' | 'disarm-etcd.sh',
  timeoutMs: number,
  more: string[] = [],
): Promise<Record<string, string>> {
  const memberId = members.find((member) => member.node === node)?.memberId;
  if (memberId === undefined) throw failure('PreconditionFailed', `the plan has no member on ${node}`);
  const args = [node, decimalId(clusterId), decimalId(memberId), ...more];
  return lane.run({ node, script, runId, args, timeoutMs, signal });
}
