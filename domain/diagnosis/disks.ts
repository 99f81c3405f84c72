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
 * On each full disk, the oldest files that are safe to lose, up to a share of its size. The free space is left out of
 * that sum, because it keeps changing and a plan must not. Empty unless deleting them ends the shortage.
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
