import { dataDirectory } from '../../domain/cluster/etcd/quarantine.ts';
import type { ActivityResult } from '../../domain/run/activities.ts';
import {
  isFilledBy,
  largestOf,
  spaceForDefragmentation,
} from '../../domain/runbooks/etcd-space/disk-space.ts';
import type { EtcdSpaceParameters } from '../../domain/runbooks/etcd-space/parameters.ts';
import { sizeOf } from '../../domain/text.ts';
import { failure, messageOf } from '../common/failure.ts';
import { reportWaiting } from '../common/heartbeat.ts';
import { waitUntilStable } from '../common/wait-until-stable.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';
import { maxInUseBytes, measureObjects, type MemberMeasurement, pickMemberToMeasure } from './measure.ts';
import { callMember, measureIdleMembers } from './members.ts';

/** Longer than the script waits for a member. */
const DEFRAGMENT_MS = 1_180_000;
const DISARM_MS = 60_000;

/** Longer than the script waits for two compactions and the other members. */
const COMPACT_MS = 870_000;
/** Any write frees a few pages, so smaller changes are ignored. */
const NEGLIGIBLE_BYTES = 1024 ** 2;
/** The other members compact in the background, 1,000 revisions at a time. A longer pause means they are done. */
const compactionWait = { soakMs: 5000, timeoutMs: 300_000, pollMs: 1500 };

/** Defragments the next fragmented member. The leader goes last. */
export async function defragmentNext(
  access: ClusterAccess,
  params: EtcdSpaceParameters,
): Promise<ActivityResult & { done: boolean }> {
  const members = await measureIdleMembers(access, params);
  // A learner rejects defragmentation requests.
  const large = members.filter((one) => !one.isLearner && isFragmented(one));
  const next = large.find(({ isLeader }) => !isLeader) ?? large[0];
  if (!next) return { changed: false, done: true, sentence: 'no member needs defragmentation' };
  const { node, inUseBytes } = next;
  const sizes = [defragmentedSizeLimit(next), spaceForDefragmentation(next)];
  reportWaiting([`for etcd on ${node} to defragment ${sizeOf(inUseBytes)}`]);
  const values = await callMember(access, params, node, ['defragment-etcd.sh', ...sizes], DEFRAGMENT_MS);
  const [before, after] = [Number(values['before']), Number(values['file'])].map(sizeOf);
  const changed = values['changed'] === 'yes';
  const size = changed ? `${after} (was ${before})` : after;
  const sentence = `the etcd database on ${node} is ${size}, with ${sizeOf(inUseBytes)} in use`;
  // An estimate is enough here, because the next step measures every member again before it disarms the alarm.
  const done = large.length === 1 && Number(values['file']) <= defragmentedSizeLimit(next);
  return { changed, done, sentence };
}

function isFragmented(member: MemberMeasurement): boolean {
  return member.fileBytes > defragmentedSizeLimit(member);
}

/** The approximate upper limit for the size of a freshly defragmented database. */
function defragmentedSizeLimit({ inUseBytes }: MemberMeasurement): number {
  return Math.ceil(1.05 * inUseBytes) + 16 * 1024 ** 2;
}

/** Disarms the alarm once no member would raise it again. */
export async function disarmNoSpace(
  access: ClusterAccess,
  params: EtcdSpaceParameters,
): Promise<ActivityResult> {
  const members = await measureIdleMembers(access, params);
  const full = members.find(isOverQuota);
  if (full)
    throw failure(
      'PreconditionFailed',
      `the etcd database on ${full.node} is ${sizeOf(full.fileBytes)}, and its quota is ${sizeOf(full.quotaBytes)}: the alarm would soon be raised again`,
    );
  const { node } = params.executor;
  const { changed } = await callMember(access, params, node, ['disarm-etcd.sh'], DISARM_MS);
  const sentence = changed === 'yes' ? 'the NOSPACE alarm was disarmed' : 'no NOSPACE alarm is active';
  return { changed: changed === 'yes', sentence };
}

/** Also true just below the quota, where the next large object would raise the alarm again. */
export function isOverQuota({ fileBytes, quotaBytes }: MemberMeasurement): boolean {
  return fileBytes >= 0.95 * quotaBytes;
}

/** Compacts the history of all objects. Returns once every member has finished. */
export async function compactEtcd(
  access: ClusterAccess,
  params: EtcdSpaceParameters,
): Promise<ActivityResult> {
  const before = await measureIdleMembers(access, params);
  // The problem may have been fixed manually since the plan was created.
  if (before.every(hasEnoughSpace)) {
    const sentence = 'etcd accepts writes again and has enough space: compaction was skipped';
    return { changed: false, sentence };
  }
  const { node } = params.executor;
  reportWaiting([`for etcd on ${node} to compact its history`]);
  const values = await callMember(access, params, node, ['compact-etcd.sh'], COMPACT_MS);
  const after = await (values['finished'] === 'all'
    ? measureIdleMembers(access, params)
    : waitForCompaction(access, params, before));
  const changed = values['changed'] === 'yes';
  const revision = values['revision'] ?? '';
  const done = changed ? 'was compacted' : 'was already compacted';
  const left = `${sizeOf(maxInUseBytes(before))} in use before, ${sizeOf(maxInUseBytes(after))} now`;
  return { changed, sentence: `the history up to revision ${revision} ${done}: ${left}` };
}

/** If true for all members, the following steps also have nothing to do. */
function hasEnoughSpace(member: MemberMeasurement): boolean {
  return member.noSpaceAlarms === 0 && !isOverQuota(member) && !isFilledBy(member.inUseBytes, member);
}

/** For members that did not confirm the end of their compaction to the script. */
async function waitForCompaction(
  access: ClusterAccess,
  params: EtcdSpaceParameters,
  before: MemberMeasurement[],
): Promise<MemberMeasurement[]> {
  let last = before;
  const { members } = await waitUntilStable(
    async () => {
      const now = await measureIdleMembers(access, params);
      const shrinking = now.filter(
        ({ inUseBytes }, index) => inUseBytes + NEGLIGIBLE_BYTES < (last[index]?.inUseBytes ?? 0),
      );
      last = now;
      return { members: now, missing: shrinking.map(({ node }) => `${node} is still compacting`) };
    },
    (missing) => failure('OutcomeUnknown', missing),
    { ...compactionWait, signal: access.signal, goal: 'for the compaction to finish' },
  );
  return members;
}

/** Throws if live objects alone would fill a quota again. The error lists the largest resource types. */
export async function verifyObjectsFit(
  access: ClusterAccess,
  params: EtcdSpaceParameters,
): Promise<ActivityResult> {
  const members = await measureIdleMembers(access, params);
  const full = members.find((member) => isFilledBy(member.inUseBytes, member));
  const inUse = sizeOf(maxInUseBytes(members));
  const quota = sizeOf(Math.min(...members.map(({ quotaBytes }) => quotaBytes)));
  const short = members.find(
    (member) => isFragmented(member) && member.freeBytes <= spaceForDefragmentation(member),
  );
  if (!full && short)
    throw failure(
      'PreconditionFailed',
      `${short.node} has ${sizeOf(short.freeBytes)} free in ${dataDirectory(params, short.node)}, but defragmentation needs ${sizeOf(spaceForDefragmentation(short))}`,
    );
  if (!full)
    return { changed: false, sentence: `after compaction, ${inUse} of the ${quota} quota is in use` };
  const most = await describeLargestKinds(access, (pickMemberToMeasure(members) ?? full).node);
  throw failure('LiveObjectsFill', `live objects alone use ${inUse} of ${quota} on ${full.node}. ${most}`);
}

/** Never hides the original error: objects must be deleted even if their sizes cannot be measured. */
async function describeLargestKinds(access: ClusterAccess, node: string): Promise<string> {
  try {
    const { kinds, unweighed } = await measureObjects(access, node);
    const caveat = unweighed === 0 ? '' : ` (timed out before measuring ${unweighed} more objects)`;
    return `Largest resource types: ${largestOf(kinds)}${caveat}`;
  } catch (error) {
    access.signal.throwIfAborted();
    return `Could not determine the largest resource types: ${messageOf(error)}`;
  }
}
