import { randomUUID } from 'node:crypto';
import { type Check, good, warning, wrong } from '../../domain/check.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';
import { readText, writeText } from '../connections/storage/object-store.ts';
import { openStore } from '../connections/storage/stores.ts';
import { messageOf } from '../failure.ts';

const CHECK_MS = 20_000;

/** Writes, lists, reads and deletes a small object in the bucket for backups, if there is one. */
export async function checkBucket({
  cluster,
  signal,
}: Pick<ClusterAccess, 'cluster' | 'signal'>): Promise<Check[]> {
  if (!cluster.backups?.s3) return [];
  const name = 'bucket';
  const probe = `doctor_${cluster.name}_${randomUUID()}`;
  using store = await openStore(cluster.backups.s3, AbortSignal.any([signal, AbortSignal.timeout(CHECK_MS)]));
  try {
    await writeText(store, probe, probe);
    await store.list(probe);
    await readText(store, probe);
  } catch (error) {
    return [
      wrong(
        name,
        `Backups: ${messageOf(error)}`,
        'Check `backups.s3` in the inventory (`cpr explain backups`).',
      ),
    ];
  }
  try {
    await store.removeUnfinished(probe);
    await store.remove(probe);
    return [good(name, `Backups: ${store.pathOf()} is writable`)];
  } catch (error) {
    const remedy =
      'Allow deletions and aborting multipart uploads, or expire old objects with a lifecycle rule.';
    return [warning(name, `Backups cannot be deleted: ${messageOf(error)}`, remedy)];
  }
}
