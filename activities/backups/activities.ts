import { type ClusterRegistry, withCluster } from '../common/cluster-registry.ts';
import { discardUnfinished } from '../connections/storage/store-copy.ts';
import { pruneBackups, withBackupStore } from './storage.ts';
import { inspectSources, takeBackup } from './take-backup.ts';
import { unlessInterrupted } from './yield.ts';

export function createBackupActivities(registry: ClusterRegistry) {
  return {
    takeBackup: ({ cluster, runId, brake }: { cluster: string; runId: string; brake: string }) =>
      withCluster(registry, { cluster }, (access) =>
        unlessInterrupted({ cluster, brake }, access.signal, (signal) =>
          withBackupStore({ ...access, signal }, (store) => takeBackup({ ...access, signal }, store, runId)),
        ),
      ),
    pruneBackups: ({ cluster, runId }: { cluster: string; runId: string }) =>
      withCluster(registry, { cluster }, (access) =>
        withBackupStore(access, (store) => pruneBackups(store, access.cluster, runId)),
      ),
    /** Removes what an interrupted backup left on the masters and in the storage. */
    discardBackup: ({ cluster, runId }: { cluster: string; runId: string }) =>
      withCluster(registry, { cluster }, async (access) => {
        if (!access.cluster.snapshots) return;
        await inspectSources(access, runId);
        const key = { cluster, kind: 'backup', run: runId, time: new Date().toISOString() } as const;
        await withBackupStore(access, (store) => discardUnfinished(store, key));
      }),
  };
}
