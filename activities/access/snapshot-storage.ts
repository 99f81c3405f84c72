import { randomUUID } from 'node:crypto';
import { Encrypter } from 'age-encryption';
import { type Check, good, warning, wrong } from '../../domain/check.ts';
import { spaceForSnapshot } from '../../domain/runbooks/etcd-recovery/preflight/target.ts';
import { sizeOf } from '../../domain/text.ts';
import { readCopyDestination } from '../cluster/etcd/observe/read-copy-destination.ts';
import { messageOf } from '../common/failure.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';
import type { ClusterConnection } from '../connections/cluster.ts';
import { type Bucket, readText, writeText } from '../connections/storage/object-store.ts';
import { openStore } from '../connections/storage/stores.ts';
import { writeFault } from './write-fault.ts';

const CHECK_MS = 20_000;
const CLEANUP_MS = 10_000;
const ABANDONED_MS = 3600_000;

/** Checks that an etcd snapshot could be stored. `sizes`: the database size on each master that reported one. */
export async function checkSnapshotStorage(
  cluster: ClusterConnection,
  sizes: readonly number[],
): Promise<Check> {
  const name = 'snapshots';
  const { snapshots } = cluster;
  if (!snapshots)
    return warning(
      name,
      'Snapshots: not configured in the inventory, so EtcdRecovery refuses to run',
      `Run \`cpr setup ${cluster.name} --backup-key FILE\` to create a key, or see \`cpr explain backups\`.`,
    );
  const { directory, recipient } = snapshots;
  try {
    new Encrypter().addRecipient(recipient);
  } catch (error) {
    const remedy = 'Copy the public key again: `age-keygen -y identity.txt` prints it.';
    return wrong(name, `Snapshots: \`recipient\` is not a valid age public key: ${messageOf(error)}`, remedy);
  }
  const fault = await writeFault(directory);
  if (fault !== undefined)
    return wrong(
      name,
      `Snapshots: the worker cannot write to ${directory} (${fault})`,
      'Make the directory writable for the user that runs the worker.',
    );
  const storage = await readCopyDestination(cluster);
  const free = storage.known ? storage.value.freeBytes : 0;
  const needed = sizes.length === 0 ? undefined : spaceForSnapshot(Math.max(...sizes));
  if (needed !== undefined && free < needed)
    return wrong(
      name,
      `Snapshots: ${sizeOf(free)} free in ${directory}, ${sizeOf(needed)} needed`,
      'Free up disk space, or set a different `snapshots.directory`.',
    );
  if ([recipient, ...(cluster.backups?.extraRecipients ?? [])].every((key) => /^age1tag(pq)?1/.test(key)))
    return warning(
      name,
      'Snapshots: only a hardware key can decrypt them, which `cpr snapshots restore` cannot use',
      'Add a key from `age-keygen` to `backups.extraRecipients`, or practice a restore with `age -d` (`cpr explain backups`).',
    );
  return good(name, `Snapshots: ${sizeOf(free)} free in ${directory}`);
}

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
    // Release 0.3.0 did not add a timestamp to the object's name, so such an object always counts as abandoned.
    const [isProbe, time = 0] = /^[\da-f-]{36}(?:_(\d+))?$/.exec(name.slice(prefix.length)) ?? [];
    if (isProbe && Date.now() - Number(time) > ABANDONED_MS) await store.remove(name);
  }
  await store.removeUnfinished(own);
}
