import { createReadStream } from 'node:fs';
import { Decrypter } from 'age-encryption';
import {
  clustersIn,
  eachCopy,
  nameOf,
  type OnProgress,
  readAndCompare,
  type StoredCopy,
  type UnusableCopy,
} from '../../activities/connections/storage/copies.ts';
import {
  type Bucket,
  type ObjectStore,
  StorageError,
} from '../../activities/connections/storage/object-store.ts';
import {
  createSnapshotReader,
  type FileChunk,
  type SnapshotDigest,
} from '../../activities/connections/storage/snapshot-reader.ts';
import { type Location, openStore } from '../../activities/connections/storage/stores.ts';
import { type CopyRecord, keyOf } from '../../domain/backups/record.ts';

/** Reads encrypted copies for the `cpr` command, which needs neither Temporal nor a worker for that. */

export { newestFirst } from '../../activities/connections/storage/copies.ts';
export { allLocations } from '../../activities/connections/storage/stores.ts';
export { type OpenBackup, readBackup } from '../../activities/control-plane-rebuild/backup.ts';
export type { Bucket, Location, OnProgress };

export interface OpenCopy extends StoredCopy {
  store: ObjectStore;
}

export type FoundCopy = OpenCopy | UnusableCopy;

/** The copies in one location or, if it has none, the clusters that do. Disposing of the result closes the store. */
export async function openCopies(
  location: Location,
  cluster: string,
  signal: AbortSignal,
): Promise<{ where: string; copies: FoundCopy[]; otherClusters: string[] } & Disposable> {
  const store = await openStore(location, signal);
  const close = () => store[Symbol.dispose]();
  try {
    const copies = await Array.fromAsync(eachCopy(store, cluster), (copy) => ({ ...copy, store }));
    // Only a hint, and the credentials may be limited to one cluster's names.
    const otherClusters = copies.length > 0 ? [] : await clustersIn(store).catch(() => []);
    return { where: store.pathOf(), copies, otherClusters, [Symbol.dispose]: close };
  } catch (error) {
    close();
    throw error;
  }
}

/** The copy is not what its record describes. */
export class CopyFault extends Error {}

/** The key is wrong, or the encrypted file is damaged. */
class DecryptionFault extends CopyFault {}

/**
 * Yields the files in a copy, chunk by chunk. Throws at the end unless the snapshot matches its record and its trailer,
 * so nothing may be used before then. `onProgress` may throw to stop it.
 */
export function decryptFiles(
  { store, record }: OpenCopy,
  identities: string[],
  onProgress: OnProgress,
): AsyncGenerator<FileChunk> {
  return decrypt(() => store.read(nameOf(record)), identities, onProgress, record);
}

/** Like `decryptFiles`, for a backup that was downloaded without its record. */
export function decryptBackupFile(
  path: string,
  identities: string[],
  onProgress: OnProgress,
): AsyncGenerator<FileChunk> {
  return decrypt(() => createReadStream(path), identities, onProgress);
}

async function* decrypt(
  read: () => AsyncIterable<Uint8Array>,
  identities: string[],
  onProgress: OnProgress,
  record?: CopyRecord,
): AsyncGenerator<FileChunk> {
  const decrypter = new Decrypter();
  for (const identity of identities) decrypter.addIdentity(identity);
  const ready: FileChunk[] = [];
  const reader = createSnapshotReader(record ? keyOf(record).kind : 'backup', (chunk) => ready.push(chunk));
  let done = 0;
  try {
    for await (const plain of await decrypter.decrypt(ReadableStream.from(read()))) {
      await reader.write(plain);
      onProgress((done += plain.length));
      yield* ready.splice(0);
    }
    const faults = faultsOf(await reader.finish(), record);
    yield* ready.splice(0);
    if (faults.length > 0) throw new CopyFault(faults.join('; '));
  } catch (error) {
    if (error instanceof StorageError || error instanceof CopyFault || (error as Error).name === 'AbortError')
      throw error;
    throw new DecryptionFault(`the file cannot be decrypted: ${(error as Error).message}`);
  }
}

function faultsOf(digest: SnapshotDigest, expected: Pick<CopyRecord, 'bytes' | 'sha256'> = digest): string[] {
  const { bytes, sha256, trailerMatches } = digest;
  return [
    bytes !== expected.bytes && `the snapshot has ${bytes} bytes, expected ${expected.bytes}`,
    sha256 !== expected.sha256 && 'the snapshot’s SHA-256 does not match the verified hash',
    !trailerMatches && 'the snapshot’s integrity trailer does not match',
  ].filter((fault) => fault !== false);
}

export interface CopyCheck {
  /** Whether the copy was decrypted. Without a private key, only its size and hash are checked. */
  opened: boolean;
  /** One sentence each. Empty when the copy matches its record. */
  faults: string[];
}

/** With `identities`, also decrypts the copy in memory and verifies the snapshot as `etcdutl snapshot restore` does. */
export async function checkCopy(
  copy: OpenCopy,
  identities: string[],
  onProgress: OnProgress,
): Promise<CopyCheck> {
  const fault = await readAndCompare(copy.store, copy.record, (_chunk, bytes) => onProgress(bytes)).catch(
    (error: unknown) => {
      if (error instanceof StorageError && error.kind !== 'other') return error.message;
      throw error;
    },
  );
  if (fault !== undefined || identities.length === 0)
    return { opened: false, faults: fault === undefined ? [] : [fault] };
  try {
    for await (const _ of decryptFiles(copy, identities, onProgress));
    return { opened: true, faults: [] };
  } catch (error) {
    if (!(error instanceof CopyFault)) throw error;
    return { opened: !(error instanceof DecryptionFault), faults: [error.message] };
  }
}

/** Passes the encrypted file to `take`. Throws at the end unless it matches its record. */
export async function download(
  { store, record }: OpenCopy,
  take: (chunk: Uint8Array, bytes: number) => Promise<void>,
): Promise<void> {
  const fault = await readAndCompare(store, record, take);
  if (fault !== undefined) throw new CopyFault(fault);
}
