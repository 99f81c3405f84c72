import { defaultBackupPolicy } from '../../domain/backups/backup.ts';
import { backupsToRemove } from '../../domain/backups/retention.ts';
import type { ClusterConnection } from '../connections/cluster.ts';
import { eachCopy, removeCopy } from '../connections/storage/copies.ts';
import type { ObjectStore } from '../connections/storage/object-store.ts';

/** A damaged or unreadable backup is neither counted nor deleted: a person should find out what changed it. */
export async function pruneBackups(
  store: ObjectStore,
  { name, backups }: Pick<ClusterConnection, 'name' | 'backups'>,
  runId: string,
): Promise<{ deleted: number }> {
  const { keep } = backups ?? defaultBackupPolicy;
  const listed = await Array.fromAsync(eachCopy(store, name, ['backup']));
  const intact = listed.flatMap((copy) => (copy.fault ? [] : [copy.record]));
  const latest = intact.find(({ run }) => run === runId);
  if (!latest) return { deleted: 0 };
  const expired = backupsToRemove(intact, latest, keep);
  // An interrupted deletion leaves a record without a file. It is reported until the backup would have expired.
  const orphaned = listed
    .flatMap(({ fault, record }) => (fault?.status === 'missing' && record) || [])
    .filter((record) => backupsToRemove([...intact, record], latest, keep).includes(record));
  for (const record of [...expired.toReversed(), ...orphaned]) await removeCopy(store, record);
  return { deleted: expired.length };
}
