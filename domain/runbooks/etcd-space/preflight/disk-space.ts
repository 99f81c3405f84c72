import type { Observation } from '../../../cluster/observation.ts';
import { type Evidence, factOf, known, valueOf } from '../../../cluster/reading.ts';
import { preflightFailure } from '../../../run/refusals.ts';
import { listOf, sizeOf } from '../../../text.ts';
import { kindText, spaceForDefragmentation, spaceForSnapshot } from '../disk-space.ts';
import type { MemberSpace, SpaceMeasured } from '../observation.ts';
import type { SpacePreflightFailure } from '../refusals.ts';

type Member = SpaceMeasured['members'][number];

export function checkMeasurements(
  measured: SpaceMeasured | undefined,
  { masters }: Observation,
): SpacePreflightFailure | undefined {
  const unread = masters.flatMap(({ name }) => {
    const space = measured?.members.find(({ node }) => node === name)?.space;
    if (space?.known) return [];
    return space
      ? [factOf(space, `database and disk on ${name}`, () => '')]
      : [{ fact: `database and disk on ${name}: not measured`, source: 'the worker' }];
  });
  if (unread.length === 0) return undefined;
  return preflightFailure(
    'EvidenceIncomplete',
    'the etcd database size and free disk space are unknown',
    unread,
  );
}

/**
 * The members with a lower bound for the space in use after compaction: the measured objects. The `objects-fit` step
 * checks the real figure before any member is defragmented.
 */
export function afterCompaction({ members, kinds }: SpaceMeasured): Member[] {
  const objects = (valueOf(kinds) ?? []).reduce((sum, { bytes }) => sum + bytes, 0);
  return members.map(({ node, space }) => ({
    node,
    space: space.known
      ? known({ ...space.value, inUseBytes: Math.min(objects, space.value.inUseBytes) }, space.source)
      : space,
  }));
}

export function checkDiskSpace(measured: SpaceMeasured): SpacePreflightFailure | undefined {
  const members = afterCompaction(measured);
  const short = members.filter(({ space }) => !has(space, spaceForDefragmentation));
  if (short.length > 0) {
    const because = `there is not enough disk space for the defragmentation copy on ${listOf(short.map(({ node }) => node))}`;
    return preflightFailure('NoRoomToDefragment', because, members.map(diskSpaceFact));
  }
  if (members.some(hasSnapshotSpace)) return undefined;
  return preflightFailure(
    'NoRoomForSnapshot',
    'no master has enough disk space for a snapshot in addition to the defragmentation copy',
    members.map(diskSpaceFact),
  );
}

export function hasSnapshotSpace({ space }: Member): boolean {
  const one = valueOf(space);
  if (one?.snapshotFreeBytes !== undefined) return one.snapshotFreeBytes >= spaceOnMainDisk(one);
  // The snapshot is still on that disk when the member is defragmented.
  return has(space, (shared) => spaceForDefragmentation(shared) + spaceForSnapshot(shared));
}

/** If etcd's own disk is too small, the snapshot is written to the container's /tmp and copied from there. */
function spaceOnMainDisk(space: MemberSpace): number {
  return (space.freeBytes > spaceForSnapshot(space) ? 1 : 2) * spaceForSnapshot(space);
}

function snapshotFact(space: MemberSpace): string {
  return space.snapshotFreeBytes === undefined
    ? `${sizeOf(spaceForSnapshot(space))} more`
    : `${sizeOf(spaceOnMainDisk(space))} under /var/lib, which has ${sizeOf(space.snapshotFreeBytes)} free`;
}

function has(space: Member['space'], needs: (space: MemberSpace) => number): boolean {
  return space.known && space.value.freeBytes >= needs(space.value);
}

function diskSpaceFact({ node, space }: Member): Evidence {
  return factOf(
    space,
    `etcd disk on ${node}`,
    (one) =>
      `${sizeOf(one.freeBytes)} free; defragmentation needs ${sizeOf(spaceForDefragmentation(one))}, a snapshot ${snapshotFact(one)}`,
  );
}

export function isDefragmenting({ space }: Member): boolean {
  return valueOf(space)?.isDefragmenting === true;
}

/** How full each member is, and what uses the space. */
export function spaceFacts(measured: SpaceMeasured): Evidence[] {
  const { members } = measured;
  const sizes = members.map(({ node, space }) =>
    factOf(
      space,
      `etcd on ${node}`,
      ({ fileBytes, inUseBytes, quotaBytes }) =>
        `the database file is ${sizeOf(fileBytes)} of a ${sizeOf(quotaBytes)} quota, with ${sizeOf(inUseBytes)} in use`,
    ),
  );
  return [...sizes, ...contents(measured)];
}

/** Space in use that belongs to no object is history, provided that all objects were measured. */
function contents({ members, kinds, unweighed = 0 }: SpaceMeasured): Evidence[] {
  if (!kinds.known) return [factOf(kinds, 'space usage', () => '')];
  const { source, value } = kinds;
  const objects = value.reduce((sum, { bytes }) => sum + bytes, 0);
  const inUse = Math.max(0, ...members.map(({ space }) => valueOf(space)?.inUseBytes ?? 0));
  const usage =
    unweighed === 0
      ? `objects ${sizeOf(objects)}, their history about ${sizeOf(Math.max(0, inUse - objects))}`
      : `objects more than ${sizeOf(objects)}; ${unweighed} more were not measured in time`;
  return [
    { fact: `space usage: ${usage}`, source },
    ...value.slice(0, 5).map((kind) => ({ fact: `objects: ${kindText(kind)}`, source })),
  ];
}
