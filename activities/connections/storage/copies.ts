import { createHash } from 'node:crypto';
import {
  type CopyKey,
  type CopyKind,
  copyName,
  type CopyRecord,
  copyRecordIn,
  keyInName,
  keyOf,
  namePrefix,
} from '../../../domain/backups/record.ts';
import { type ObjectStore, readText, StorageError } from './object-store.ts';

/** Lists, verifies and deletes encrypted copies. A copy exists once its record, `<name>.json`, is next to it. */

/** A file with a valid record and the size that the record states. */
export interface StoredCopy {
  path: string;
  key: CopyKey;
  record: CopyRecord;
  fault?: undefined;
}

export interface UnusableCopy {
  path: string;
  key: CopyKey;
  record?: CopyRecord;
  fault: { status: 'missing' | 'damaged' | 'unreadable'; reason: string };
}

export type ListedCopy = StoredCopy | UnusableCopy;

/** Written before a file and removed after its record. It proves that a file without a record is cpr's own. */
export const MARKER = '.unfinished';

/** Called with the number of bytes so far. */
export type OnProgress = (bytes: number) => void;

const MAX_RECORD_BYTES = 64 * 1024;
const MAX_BATCH = 32;

/** The copies of one cluster, usable or not, newest first. Reads few more records than are consumed. */
export async function* eachCopy(
  store: ObjectStore,
  cluster: string,
  kinds: readonly CopyKind[] = ['snapshot', 'backup'],
): AsyncGenerator<ListedCopy> {
  const listings = await Promise.all(kinds.map((kind) => store.list(namePrefix(cluster, kind))));
  const sizes = new Map(listings.flatMap((listing) => Array.from(listing)));
  const keys = keysIn(sizes).toSorted((a, b) => b.time.localeCompare(a.time));
  for (let batch = 1; keys.length > 0; batch = Math.min(2 * batch, MAX_BATCH)) {
    // File names are precise only to the second. Copies from the same second are read together, and ordered by their
    // records.
    const { time } = keys[Math.min(batch, keys.length) - 1]!;
    const count = keys.findLastIndex((key) => key.time === time) + 1;
    const reads = keys.splice(0, count).map((key) => readCopy(store, key, sizes));
    yield* (await Promise.all(reads)).filter((copy) => copy !== undefined).toSorted(newestFirst);
  }
}

/** Only the usable copies. To choose one for a restore, use `eachCopy`: a newer one may be unusable. */
export async function listCopies(...query: Parameters<typeof eachCopy>): Promise<StoredCopy[]> {
  const listed = await Array.fromAsync(eachCopy(...query));
  return listed.filter((copy) => copy.fault === undefined);
}

export async function newestCopy(store: ObjectStore, cluster: string): Promise<StoredCopy | undefined> {
  for await (const copy of eachCopy(store, cluster)) if (!copy.fault) return copy;
  return undefined;
}

/** The clusters that have copies in the store. */
export async function clustersIn(store: ObjectStore): Promise<string[]> {
  const listings = await Promise.all(['backup_', 'etcd_'].map((prefix) => store.list(prefix)));
  return listings.flatMap(keysIn).map(({ cluster }) => cluster);
}

export function newestFirst(a: ListedCopy, b: ListedCopy): number {
  return latestTimeOf(b) - latestTimeOf(a);
}

/** Without a record, only the second in the file name is known, so the end of that second is used. */
function latestTimeOf({ key, record }: ListedCopy): number {
  return record ? Date.parse(record.time) : Date.parse(key.time) + 1000;
}

/** Either a file or its record shows that there was a copy, except for an upload that never finished. */
function keysIn(sizes: Map<string, number>): CopyKey[] {
  const names = new Set([...sizes.keys()].map((name) => name.replace(/\.json$/, '')));
  return [...names]
    .filter((name) => sizes.has(`${name}.json`) || !sizes.has(name + MARKER))
    .flatMap((name) => keyInName(name) ?? []);
}

async function readCopy(
  store: ObjectStore,
  key: CopyKey,
  sizes: Map<string, number>,
): Promise<ListedCopy | undefined> {
  const name = copyName(key);
  const copy = { path: store.pathOf(name), key };
  const unusable = (status: UnusableCopy['fault']['status'], reason: string) => ({
    ...copy,
    fault: { status, reason },
  });
  const [bytes, recordBytes] = [sizes.get(name), sizes.get(`${name}.json`)];
  if (recordBytes === undefined) return unusable('damaged', 'its record is missing');
  const record = recordBytes > MAX_RECORD_BYTES ? undefined : await readRecord(store, name);
  if (record instanceof StorageError) {
    const wasJustDeleted = record.kind === 'missing' && (await store.list(name)).size === 0;
    return wasJustDeleted ? undefined : unusable('unreadable', record.message);
  }
  if (!record) return unusable('damaged', 'its record is not valid');
  if (bytes === undefined) return { ...unusable('missing', 'the file is missing'), record };
  if (bytes === record.fileBytes) return { ...copy, record };
  return { ...unusable('damaged', `the file has ${bytes} bytes, expected ${record.fileBytes}`), record };
}

/** Undefined if the record is not valid. Throws if the storage as a whole fails. */
async function readRecord(store: ObjectStore, name: string): Promise<CopyRecord | StorageError | undefined> {
  try {
    const record = copyRecordIn(await readText(store, `${name}.json`));
    return record && nameOf(record) === name ? record : undefined;
  } catch (error) {
    if (error instanceof StorageError && error.kind !== 'other') return error;
    throw error;
  }
}

export function nameOf(record: CopyRecord): string {
  return copyName(keyOf(record));
}

/** The record goes last, so that the file is never left without proof that cpr wrote it. */
export async function removeCopy(store: ObjectStore, record: CopyRecord): Promise<void> {
  await store.remove(nameOf(record));
  await store.remove(`${nameOf(record)}.json`);
}

/** Passes the file to `take`, and returns how it differs from its record, if it does. */
export async function readAndCompare(
  store: ObjectStore,
  record: CopyRecord,
  take: (chunk: Uint8Array, bytes: number) => Promise<void> | void = () => {},
): Promise<string | undefined> {
  const hash = createHash('sha256');
  let bytes = 0;
  for await (const chunk of store.read(nameOf(record))) {
    hash.update(chunk);
    bytes += chunk.length;
    await take(chunk, bytes);
  }
  if (bytes !== record.fileBytes) return `the file has ${bytes} bytes, expected ${record.fileBytes}`;
  if (hash.digest('hex') === record.fileSha256) return undefined;
  return 'the SHA-256 of the file does not match its record';
}
