import type { ClusterConnection } from '../cluster.ts';
import { eachCopy, type ListedCopy, newestFirst, type StoredCopy } from './copies.ts';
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

/**
 * The newest copy anywhere. Throws if that is unknown: a storage fails or takes longer than `withinMs`, or the newest
 * copy is unusable.
 */
export async function newestStored(
  cluster: Storage & { name: string },
  withinMs: number,
): Promise<StoredCopy | undefined> {
  const found = await Promise.all(
    allLocations(cluster).map(async (location): Promise<ListedCopy[]> => {
      using store = await openStore(location, AbortSignal.timeout(withinMs));
      const { done, value } = await eachCopy(store, cluster.name).next();
      return done ? [] : [value];
    }),
  );
  const [newest] = found.flat().toSorted(newestFirst);
  if (newest?.fault) throw new Error(`the copy of run ${newest.key.run} is unusable: ${newest.fault.reason}`);
  return newest;
}
