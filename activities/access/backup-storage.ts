import { randomUUID } from 'node:crypto';
import { type Check, good, warning, wrong } from '../../domain/check.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';
import { type Bucket, readText, writeText } from '../connections/storage/object-store.ts';
import { openStore } from '../connections/storage/stores.ts';
import { messageOf } from '../failure.ts';

const CHECK_MS = 20_000;
const CLEANUP_MS = 10_000;
const ABANDONED_MS = 3600_000;

/** Writes, lists, reads and deletes a small object in the bucket for backups, if there is one. */
export async function checkBucket({
  cluster,
  signal,
}: Pick<ClusterAccess, 'cluster' | 'signal'>): Promise<Check[]> {
  if (!cluster.backups?.s3) return [];
  const name = 'bucket';
  const { s3 } = cluster.backups;
  const prefix = `doctor_${cluster.name}_`;
  const probe = `${prefix}${randomUUID()}_${Date.now()}`;
  using store = await openStore(s3, AbortSignal.any([signal, AbortSignal.timeout(CHECK_MS)]));
  const notUsable = await writeText(store, probe, probe)
    .then(() => store.list(probe))
    .then(() => readText(store, probe))
    .then(() => undefined, messageOf);
  const notDeleted = await removeProbes(s3, prefix, probe).then(() => undefined, messageOf);
  if (notUsable !== undefined)
    return [
      wrong(name, `Backups: ${notUsable}`, 'Check `backups.s3` in the inventory (`cpr explain backups`).'),
    ];
  if (notDeleted === undefined) return [good(name, `Backups: ${store.pathOf()} is writable`)];
  const remedy =
    'Allow deletions and aborting multipart uploads, or expire old objects with a lifecycle rule.';
  return [warning(name, `Backups cannot be deleted: ${notDeleted}`, remedy)];
}

/** Has its own deadline, so that it also runs after a canceled check. Removes the objects of killed checks too. */
async function removeProbes(bucket: Bucket, prefix: string, own: string): Promise<void> {
  using store = await openStore(bucket, AbortSignal.timeout(CLEANUP_MS));
  await store.remove(own);
  for (const name of (await store.list(prefix)).keys()) {
    // Release 0.3.0 added no time.
    const [isProbe, time = 0] = /^[\da-f-]{36}(?:_(\d+))?$/.exec(name.slice(prefix.length)) ?? [];
    if (isProbe && Date.now() - Number(time) > ABANDONED_MS) await store.remove(name);
  }
  await store.removeUnfinished(own);
}
