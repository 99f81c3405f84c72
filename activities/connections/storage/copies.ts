import { createHash } from 'node:crypto';
import {
  type CopyKind,
  copyName,
  type CopyRecord,
  copyRecordIn,
  keyOf,
  namePrefix,
} from '../../../domain/backups/record.ts';
import { type ObjectStore, readText, StorageError } from './object-store.ts';

/** Lists, verifies and deletes encrypted copies. A copy exists once its record, `<name>.json`, is next to it. */

export interface StoredCopy {
  path: string;
  record: CopyRecord;
  /** The file's size differs from its record. */
  isDamaged: boolean;
}

/** Called with the number of bytes so far. */
export type OnProgress = (bytes: number) => void;

const MAX_RECORD_BYTES = 64 * 1024;
const MAX_BATCH = 32;

/** The copies of one cluster, newest first. Reads few more records than are consumed, and skips invalid ones. */
export async function* eachCopy(
  store: ObjectStore,
  cluster: string,
  kinds: readonly CopyKind[] = ['snapshot', 'backup'],
): AsyncGenerator<StoredCopy> {
  const listings = await Promise.all(kinds.map((kind) => store.list(namePrefix(cluster, kind))));
  const sizes = new Map(listings.flatMap((listing) => Array.from(listing)));
  const names = [...sizes.keys()]
    .filter((name) => (sizes.get(`${name}.json`) ?? Infinity) <= MAX_RECORD_BYTES)
    .toSorted((a, b) => timeIn(b).localeCompare(timeIn(a)));
  for (let batch = 1; names.length > 0; batch = Math.min(2 * batch, MAX_BATCH)) {
    const reads = names.splice(0, batch).map((name) => readCopy(store, name, sizes.get(name)));
    yield* (await Promise.all(reads)).filter((copy) => copy !== undefined);
  }
}

export async function listCopies(...query: Parameters<typeof eachCopy>): Promise<StoredCopy[]> {
  return (await Array.fromAsync(eachCopy(...query))).toSorted(newestFirst);
}

export async function newestCopy(store: ObjectStore, cluster: string): Promise<StoredCopy | undefined> {
  for await (const copy of eachCopy(store, cluster)) if (!copy.isDamaged) return copy;
  return undefined;
}

export function newestFirst(a: StoredCopy, b: StoredCopy): number {
  return Date.parse(b.record.time) - Date.parse(a.record.time);
}

function timeIn(name: string): string {
  return name.split('_')[2] ?? '';
}

async function readCopy(store: ObjectStore, name: string, bytes?: number): Promise<StoredCopy | undefined> {
  // It may just have been deleted, or belong to another user.
  const text = await readText(store, `${name}.json`).catch((error: unknown) => {
    if (error instanceof StorageError && error.kind !== 'other') return '';
    throw error;
  });
  const record = copyRecordIn(text);
  if (!record || nameOf(record) !== name) return undefined;
  return { path: store.pathOf(name), record, isDamaged: bytes !== record.fileBytes };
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
