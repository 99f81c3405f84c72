import { defaultBackupPolicy } from '../../domain/backups/backup.ts';
import { backupsToRemove } from '../../domain/backups/retention.ts';
import type { ClusterConnection } from '../connections/cluster.ts';
import { listCopies, removeCopy } from '../connections/storage/copies.ts';
import type { ObjectStore } from '../connections/storage/object-store.ts';

/** A backup of the wrong size is neither counted nor deleted: a person should find out what changed it. */
export async function pruneBackups(
  store: ObjectStore,
  { name, backups }: Pick<ClusterConnection, 'name' | 'backups'>,
  runId: string,
): Promise<{ deleted: number }> {
  const listed = await listCopies(store, name, ['backup']);
  const intact = listed.filter(({ isDamaged }) => !isDamaged).map(({ record }) => record);
  const latest = intact.find(({ run }) => run === runId);
  const expired = latest ? backupsToRemove(intact, latest, (backups ?? defaultBackupPolicy).keep) : [];
  for (const record of expired.toReversed()) await removeCopy(store, record);
  return { deleted: expired.length };
}
