import type { ClusterConnection } from '../cluster.ts';
import { newestCopy, newestFirst, type StoredCopy } from './copies.ts';
import { directoryStore } from './directory.ts';
import type { Bucket, ObjectStore } from './object-store.ts';

/** A directory or a bucket. */
export type Location = string | Bucket;

type Storage = Pick<ClusterConnection, 'snapshots' | 'backups'>;

/** Where new backups go. Undefined if the cluster has no storage. */
export function backupLocation({ snapshots, backups }: Storage): Location | undefined {
  return backups?.s3 ?? snapshots?.directory;
}

/** Everywhere that the cluster may have copies. */
export function allLocations({ snapshots, backups }: Storage): Location[] {
  return [snapshots?.directory, backups?.s3].filter((location) => location !== undefined);
}

/** The S3 client is large, so it is loaded only if it is used. */
export async function openStore(location: Location, signal?: AbortSignal): Promise<ObjectStore> {
  if (typeof location === 'string') return directoryStore(location);
  return (await import('./s3.ts')).s3Store(location, signal);
}

/** The newest intact copy anywhere. Storage that fails or takes longer than `withinMs` is left out. */
export async function newestStored(
  cluster: Storage & { name: string },
  withinMs: number,
): Promise<StoredCopy | undefined> {
  const signal = AbortSignal.timeout(withinMs);
  const found = await Promise.allSettled(
    allLocations(cluster).map(async (location) => {
      using store = await openStore(location, signal);
      return await newestCopy(store, cluster.name);
    }),
  );
  return found.flatMap((one) => (one.status === 'fulfilled' && one.value) || []).toSorted(newestFirst)[0];
}
