import { decimalId } from '../../domain/cluster/etcd/member-id.ts';
import type { EtcdSpacePins } from '../../domain/etcd-space/pins.ts';
import { isFilledBy, largestOf, roomForCopy } from '../../domain/etcd-space/room.ts';
import type { ActResult } from '../../domain/run/acts.ts';
import { sizeOf } from '../../domain/text.ts';
import type { Reach } from '../connections/api/cluster-api.ts';
import { failure, messageOf } from '../failure.ts';
import { reportWaiting } from '../heartbeat.ts';
import { untilHeld } from '../until-held.ts';
import { type MemberMeasured, weigh, whomToWeigh } from './measure.ts';
import { membersAtRest } from './members.ts';
import { isFragmented, isOverQuota } from './space.ts';

/** Longer than the script waits for two compactions. */
const COMPACT_MS = 840_000;
/** Any write frees a few pages, so smaller changes are ignored. */
const NOTHING_BYTES = 1024 ** 2;
/** The other members compact in the background, 1,000 revisions at a time. A longer pause means they are done. */
const settled = { soakMs: 5000, timeoutMs: 300_000, pollMs: 1500 };

/** Compacts the history of all objects. Returns once every member has finished. */
export async function compactEtcd(reach: Reach, pins: EtcdSpacePins): Promise<ActResult> {
  const { lane, signal } = reach;
  const { executor, clusterId, runId } = pins;
  const before = await membersAtRest(reach, pins);
  // The problem may have been fixed manually since the plan was created.
  if (before.every(hasRoom)) {
    const sentence = 'etcd accepts writes again and every member has enough space: compaction was skipped';
    return { changed: false, sentence };
  }
  const { node } = executor;
  const args = [node, decimalId(clusterId), decimalId(executor.memberId)];
  reportWaiting([`etcd on ${node} is compacting`]);
  const said = await lane.run({
    node,
    script: 'compact-etcd.sh',
    runId,
    args,
    timeoutMs: COMPACT_MS,
    signal,
  });
  const after = await untilNoneShrinks(reach, pins, before);
  const changed = said['changed'] === 'yes';
  const revision = said['revision'] ?? '';
  const done = changed ? 'was compacted' : 'was already compacted';
  const left = `${sizeOf(mostInUse(before))} in use before, ${sizeOf(mostInUse(after))} now`;
  return { changed, sentence: `the history up to revision ${revision} ${done}: ${left}` };
}

/** If true for all members, the following steps also have nothing to do. */
function hasRoom(member: MemberMeasured): boolean {
  return member.noSpaceAlarms === 0 && !isOverQuota(member) && !isFilledBy(member.inUseBytes, member);
}

async function untilNoneShrinks(
  reach: Reach,
  pins: EtcdSpacePins,
  before: MemberMeasured[],
): Promise<MemberMeasured[]> {
  let last = before;
  const { members } = await untilHeld(
    async () => {
      const now = await membersAtRest(reach, pins);
      const shrinking = now.filter(
        ({ inUseBytes }, index) => inUseBytes + NOTHING_BYTES < (last[index]?.inUseBytes ?? 0),
      );
      last = now;
      return { members: now, missing: shrinking.map(({ node }) => `${node} is still compacting`) };
    },
    (missing) => failure('OutcomeUnknown', missing),
    { ...settled, signal: reach.signal },
  );
  return members;
}

function mostInUse(members: MemberMeasured[]): number {
  return Math.max(...members.map(({ inUseBytes }) => inUseBytes));
}

/** Throws if live objects alone would fill a quota again. The error lists the largest resource types. */
export async function proveObjectsFit(reach: Reach, pins: EtcdSpacePins): Promise<ActResult> {
  const members = await membersAtRest(reach, pins);
  const full = members.find((member) => isFilledBy(member.inUseBytes, member));
  const inUse = sizeOf(mostInUse(members));
  const quota = sizeOf(Math.min(...members.map(({ quotaBytes }) => quotaBytes)));
  const short = members.find((member) => isFragmented(member) && member.freeBytes <= roomForCopy(member));
  if (!full && short)
    throw failure(
      'PreconditionFailed',
      `${short.node} has ${sizeOf(short.freeBytes)} free in /var/lib/etcd, but defragmentation needs ${sizeOf(roomForCopy(short))}`,
    );
  if (!full)
    return { changed: false, sentence: `after compaction, ${inUse} of the ${quota} quota is in use` };
  const most = await mostOf(reach, (whomToWeigh(members) ?? full).node);
  throw failure('LiveObjectsFill', `live objects alone use ${inUse} of ${quota} on ${full.node}. ${most}`);
}

/** Never hides the original error: objects must be deleted even if their sizes cannot be measured. */
async function mostOf(reach: Reach, node: string): Promise<string> {
  try {
    const { kinds, unweighed } = await weigh(reach, node);
    const but = unweighed === 0 ? '' : ` (timed out before measuring ${unweighed} more objects)`;
    return `Largest resource types: ${largestOf(kinds)}${but}`;
  } catch (error) {
    reach.signal.throwIfAborted();
    return `Could not determine the largest resource types: ${messageOf(error)}`;
  }
}
