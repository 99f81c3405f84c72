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

/** Defragments one member whose file is too large, the leader last. */
export async function defragmentNext(
  reach: Reach,
  pins: EtcdSpacePins,
): Promise<ActResult & { done: boolean }> {
  const members = await membersAtRest(reach, pins);
  const next = nextOf(members);
  if (!next) return { changed: false, done: true, sentence: 'no file is larger than what it holds' };
  const { node, inUseBytes } = next;
  const sizes = [smallEnough(next), roomForCopy(next)].map(String);
  reportWaiting([`etcd on ${node} is defragmenting ${sizeOf(inUseBytes)}`]);
  const said = await callMember(reach, pins, node, 'defragment-etcd.sh', DEFRAGMENT_MS, sizes);
  const [before, after] = [Number(said['before']), Number(said['file'])].map(sizeOf);
  const changed = said['changed'] === 'yes';
  const sentence = `etcd on ${node} has a file of ${after}${changed ? `, not ${before}` : ''}, with ${sizeOf(inUseBytes)} in use`;
  return { changed, done: false, sentence };
}

function nextOf(members: MemberMeasured[]): MemberMeasured | undefined {
  // A learner refuses to be defragmented.
  const large = members.filter((one) => !one.isLearner && isFragmented(one));
  return large.find(({ isLeader }) => !isLeader) ?? large[0];
}

export function isFragmented(member: MemberMeasured): boolean {
  return member.fileBytes > smallEnough(member);
}

/** A file that was just written is hardly larger than this. */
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
      `the file of etcd on ${full.node} has ${sizeOf(full.fileBytes)}, and its quota is ${sizeOf(full.quotaBytes)}: the alarm would soon be back`,
    );
  const { node } = pins.executor;
  const { changed } = await callMember(reach, pins, node, 'disarm-etcd.sh', DISARM_MS);
  const sentence = changed === 'yes' ? 'the alarm NOSPACE was disarmed' : 'no alarm NOSPACE is raised';
  return { changed: changed === 'yes', sentence };
}

/** Or so nearly that the next large object would raise the alarm again. */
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
