import { statfs } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { CopyDestination } from '../../../../domain/cluster/etcd/operator/operator.ts';
import { known, type Reading, unknown } from '../../../../domain/cluster/reading.ts';
import { messageOf } from '../../../common/failure.ts';
import type { ClusterConnection } from '../../../connections/cluster.ts';

/** Where this worker would write snapshot copies, and the free space there. */
export async function readCopyDestination({
  snapshots,
}: ClusterConnection): Promise<Reading<CopyDestination>> {
  // Without `snapshots` there is no encryption key either, so the runbook refuses to start.
  if (!snapshots) return known({ recipient: '', freeBytes: 0 }, 'the inventory');
  const source = `the worker's ${snapshots.directory}`;
  try {
    const freeBytes = await freeBytesIn(snapshots.directory);
    return known({ recipient: snapshots.recipient, freeBytes }, source);
  } catch (error) {
    return unknown(messageOf(error), source);
  }
}

/** Falls back to the parent if the directory does not exist yet. */
async function freeBytesIn(directory: string): Promise<number> {
  try {
    const { bavail, bsize } = await statfs(directory);
    return bavail * bsize;
  } catch (error) {
    const parent = dirname(directory);
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT' || parent === directory) throw error;
    return freeBytesIn(parent);
  }
}
