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
/** Every write frees some pages. */
const NOTHING_BYTES = 1024 ** 2;
/** Others remove their history by themselves, a thousand revisions at a time. Whoever pauses for longer is done. */
const settled = { soakMs: 5000, timeoutMs: 300_000, pollMs: 1500 };

/** Removes the history of all objects. Returns once every member has done so. */
export async function compactEtcd(reach: Reach, pins: EtcdSpacePins): Promise<ActResult> {
  const { lane, signal } = reach;
  const { executor, clusterId, runId } = pins;
  const before = await membersAtRest(reach, pins);
  // A person may have done all of it by hand since the plan was made.
  if (before.every(hasRoom)) {
    const sentence = 'etcd takes writes again, and every member has room: its history stays';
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
  const done = changed ? 'was removed' : 'had been removed already';
  const left = `${sizeOf(mostInUse(before))} were in use, ${sizeOf(mostInUse(after))} are`;
  return { changed, sentence: `the history up to revision ${revision} ${done}: ${left}` };
}

/** Then also the next steps find nothing to do. */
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
      return { members: now, missing: shrinking.map(({ node }) => `${node} still removes its history`) };
    },
    (missing) => failure('OutcomeUnknown', missing),
    { ...settled, signal: reach.signal },
  );
  return members;
}

function mostInUse(members: MemberMeasured[]): number {
  return Math.max(...members.map(({ inUseBytes }) => inUseBytes));
}

/** Throws while the objects alone would fill a quota again, and names the largest kinds of them. */
export async function proveObjectsFit(reach: Reach, pins: EtcdSpacePins): Promise<ActResult> {
  const members = await membersAtRest(reach, pins);
  const full = members.find((member) => isFilledBy(member.inUseBytes, member));
  const inUse = sizeOf(mostInUse(members));
  const quota = sizeOf(Math.min(...members.map(({ quotaBytes }) => quotaBytes)));
  const short = members.find((member) => isFragmented(member) && member.freeBytes <= roomForCopy(member));
  if (!full && short)
    throw failure(
      'PreconditionFailed',
      `${short.node} has ${sizeOf(short.freeBytes)} free in /var/lib/etcd, and its defragmentation needs ${sizeOf(roomForCopy(short))}`,
    );
  if (!full)
    return { changed: false, sentence: `without history ${inUse} are in use, and the quota is ${quota}` };
  const most = await mostOf(reach, (whomToWeigh(members) ?? full).node);
  throw failure('LiveObjectsFill', `objects alone take ${inUse} of ${quota} on ${full.node}. ${most}`);
}

/** People must delete objects, whether or not anybody can tell them which. */
async function mostOf(reach: Reach, node: string): Promise<string> {
  try {
    const { kinds, unweighed } = await weigh(reach, node);
    const but = unweighed === 0 ? '' : ` (there was no time for ${unweighed} more objects)`;
    return `Most is in ${largestOf(kinds)}${but}`;
  } catch (error) {
    reach.signal.throwIfAborted();
    return `What takes the most could not be learnt: ${messageOf(error)}`;
  }
}
