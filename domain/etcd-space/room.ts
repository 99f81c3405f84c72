import { listOf, sizeOf } from '../text.ts';
import type { KindSize, MemberSpace } from './look.ts';

/** How much room everything needs. Decisions and acts use the same sums, so that no act fails for what the plan has allowed. */

const mebibyte = 1024 ** 2;
/** etcd makes the files of its log in advance, of this size. */
const logFile = 64 * mebibyte;

/**
 * A defragmentation writes all that is in use into a second file, whose pages it fills to nine tenths only; and the log goes on
 * meanwhile. One that fails for space ended members of etcd 3.5.16 at their next write.
 */
export function roomForCopy({ inUseBytes }: Pick<MemberSpace, 'inUseBytes'>): number {
  return Math.ceil(1.2 * inUseBytes) + 2 * logFile;
}

/** A learner receives the leader's whole file, and starts a WAL. */
export function roomForMember(fileBytes: number): number {
  return fileBytes + 2 * logFile;
}

/** A snapshot is a copy of the whole file. It still lies there when that member is defragmented. */
export function roomForSnapshot({ fileBytes }: Pick<MemberSpace, 'fileBytes'>): number {
  return Math.ceil(1.1 * fileBytes) + logFile;
}

/** From here on a defragmented file would soon be full again, and a recovery of a member refuses to begin. */
const fullAt = 0.85;

/** Whether what is in use, once history is gone, would fill the quota again. */
export function isFilledBy(inUseBytes: number, { quotaBytes }: Pick<MemberSpace, 'quotaBytes'>): boolean {
  return inUseBytes >= fullAt * quotaBytes;
}

/** `configmaps (64 objects, 43 MiB) and secrets (…)`: what takes the most, in one line. */
export function largestOf(kinds: readonly KindSize[], atMost = 3): string {
  const sorted = kinds.toSorted((one, other) => other.bytes - one.bytes).slice(0, atMost);
  return listOf(sorted.map(kindText));
}

export function kindText({ kind, count, bytes }: KindSize): string {
  return `${kind} (${count} ${count === 1 ? 'object' : 'objects'}, ${sizeOf(bytes)})`;
}
