import { walFileBytes } from '../../cluster/etcd/support.ts';
import { listOf, sizeOf } from '../../text.ts';
import type { KindSize, MemberSpace } from './observation.ts';

/** Disk space requirements. Decisions and activities share them, so that no activity rejects what the plan allowed. */

/**
 * Defragmentation copies all live data into a second file with pages only 90% full, while the WAL keeps growing.
 * Running out of space made etcd 3.5.16 members crash on their next write.
 */
export function spaceForDefragmentation({ inUseBytes }: Pick<MemberSpace, 'inUseBytes'>): number {
  return Math.ceil(1.2 * inUseBytes) + 2 * walFileBytes;
}

/** A snapshot is a copy of the whole file, and is still on disk when that member is defragmented. */
export function spaceForSnapshot({ fileBytes }: Pick<MemberSpace, 'fileBytes'>): number {
  return Math.ceil(1.1 * fileBytes) + walFileBytes;
}

/** Above this fraction, a defragmented file would soon be full again, and EtcdRecovery refuses to start. */
const fullAt = 0.85;

/** Whether the data left after compaction would fill the quota again. */
export function isFilledBy(inUseBytes: number, { quotaBytes }: Pick<MemberSpace, 'quotaBytes'>): boolean {
  return inUseBytes >= fullAt * quotaBytes;
}

/** The three largest kinds in one line: `configmaps (64 objects, 43 MiB) and secrets (…)`. */
export function largestOf(kinds: readonly KindSize[]): string {
  const sorted = kinds.toSorted((one, other) => other.bytes - one.bytes).slice(0, 3);
  return listOf(sorted.map(kindText));
}

export function kindText({ kind, count, bytes }: KindSize): string {
  return `${kind} (${count} ${count === 1 ? 'object' : 'objects'}, ${sizeOf(bytes)})`;
}
