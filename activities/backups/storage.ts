import type { ClusterAccess } from '../connections/api/cluster-api.ts';
import { type ObjectStore, StorageError } from '../connections/storage/object-store.ts';
import { backupLocation, openStore } from '../connections/storage/stores.ts';
import { failure } from '../failure.ts';

/** Opens the store for the cluster's backups while `work` runs. Throws `StorageUnavailable` or `StorageRefused`. */
export async function withBackupStore<T>(
  { cluster, signal }: Pick<ClusterAccess, 'cluster' | 'signal'>,
  work: (store: ObjectStore) => Promise<T>,
): Promise<T> {
  const location = backupLocation(cluster);
  if (location === undefined)
    throw failure(
      'PreconditionFailed',
      `the worker's inventory has no \`snapshots\` for ${cluster.name}: run \`cpr setup ${cluster.name} --backup-every 6h\`, then restart the worker`,
    );
  using store = await openStore(location, signal);
  try {
    return await work(store);
  } catch (error) {
    if (!(error instanceof StorageError)) throw error;
    throw failure(error.kind === 'denied' ? 'StorageRefused' : 'StorageUnavailable', error.message);
  }
}
