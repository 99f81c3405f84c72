import type { FileSystem, RemovableFile } from '../cluster/host/host.ts';
import type { MasterObservation } from '../cluster/observation.ts';
import { valueOf } from '../cluster/reading.ts';
import { sizeOf } from '../text.ts';

export const MIB = 1024 ** 2;
/** etcd allocates each WAL file in advance. */
const WAL_BYTES = 64 * MIB;

/** Thresholds are both relative and absolute, because 5% of a large disk is plenty. */
export function shortageOf({ totalBytes, freeBytes, totalInodes, freeInodes }: FileSystem) {
  const shortages = [
    {
      isLow: freeBytes < Math.min(totalBytes / 10, 2048 * MIB),
      isFull: freeBytes < WAL_BYTES,
      free: `${sizeOf(freeBytes)} of ${sizeOf(totalBytes)}`,
      option: '-h',
    },
    {
      isLow: freeInodes < Math.min(totalInodes / 30, 100_000),
      isFull: freeInodes < 100,
      free: `${freeInodes} of ${totalInodes} inodes`,
      option: '--inodes',
    },
  ];
  return shortages.find(({ isLow }) => isLow);
}

/** The kubelet evicts pods when less than 15% is free. */
const SHARE_TO_FREE = 0.2;

/**
 * Selects the oldest removable files on each full disk, up to a fixed share of the disk's size. The amount does not
 * depend on the free space, because that keeps changing and the plan must stay the same. A disk is skipped if it would
 * still be full afterwards.
 */
export function filesToDelete({ host }: MasterObservation): RemovableFile[] {
  const { fileSystems = [], pressure = [] } = valueOf(host) ?? {};
  return fileSystems.flatMap((fileSystem) => {
    const { removable = [], totalBytes, freeBytes } = fileSystem;
    if (!shortageOf(fileSystem)?.isFull && !pressure.includes('DiskPressure')) return [];
    const wanted = Math.max(totalBytes * SHARE_TO_FREE, 2 * WAL_BYTES);
    const files = removable.filter((_, index) => bytesIn(removable.slice(0, index)) < wanted);
    return shortageOf({ ...fileSystem, freeBytes: freeBytes + bytesIn(files) })?.isFull ? [] : files;
  });
}

export function bytesIn(files: RemovableFile[]): number {
  return files.reduce((sum, { bytes }) => sum + bytes, 0);
}
