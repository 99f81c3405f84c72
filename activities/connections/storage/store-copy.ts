import { createHash } from 'node:crypto';
import {
  type CopyKey,
  copyKeyIn,
  copyName,
  type CopyRecord,
  namePrefix,
} from '../../../domain/backups/record.ts';
import { MARKER, type OnProgress, readAndCompare } from './copies.ts';
import { startEncryption } from './encrypt.ts';
import { type ObjectStore, readText, StorageError, writeText } from './object-store.ts';

/** Sends the plaintext to `write`, and returns what it was. If it throws, nothing is stored. */
export type CopyContent = (
  write: (plain: Uint8Array) => Promise<void>,
) => Promise<Pick<CopyRecord, 'node' | 'sha256' | 'bytes' | 'revision' | 'backup'>>;

type Recipients = Pick<CopyRecord, 'recipient' | 'extraRecipients'>;

/** Limits the cleanup, because in a bucket that forbids deletion, the marker of every backup remains. */
const MAX_FAILED_REMOVALS = 10;
/** Longer than any upload is allowed to take. */
const ABANDONED_MS = 24 * 3600_000;
const BATCH_BYTES = 512 * 1024;

/** Encrypts as it streams, so no plaintext reaches the store. The record is written once the file has been read back. */
export async function storeCopy(
  store: ObjectStore,
  { recipient, extraRecipients = [], onReadBack, ...key }: CopyKey & Recipients & { onReadBack?: OnProgress },
  content: CopyContent,
): Promise<CopyRecord> {
  const name = copyName(key);
  await discardUnfinished(store, key);
  await writeText(store, name + MARKER, JSON.stringify(key));
  try {
    const { cluster, run, time } = key;
    const stored = await encryptInto(store, name, [recipient, ...extraRecipients], content);
    const record = {
      cluster,
      run,
      time,
      recipient,
      ...(extraRecipients.length > 0 && { extraRecipients }),
      ...stored,
    };
    const fault = await readAndCompare(store, record, (_chunk, bytes) => onReadBack?.(bytes));
    if (fault !== undefined) throw new StorageError(`${store.pathOf(name)} was stored incorrectly: ${fault}`);
    await writeText(store, `${name}.json`, `${JSON.stringify(record, undefined, 2)}\n`);
    return record;
  } finally {
    // If this fails too, the marker stays for the next attempt.
    await settle(store, name).catch(() => {});
  }
}

async function encryptInto(store: ObjectStore, name: string, recipients: string[], content: CopyContent) {
  const encryption = await startEncryption(...recipients);
  await using writer = await store.create(name);
  const hash = createHash('sha256');
  let [fileBytes, batched] = [0, 0];
  const batch: Uint8Array[] = [];
  const flush = async () => {
    for (const part of batch) {
      hash.update(part);
      fileBytes += part.length;
    }
    batched = 0;
    await writer.write(...batch.splice(0));
  };
  const described = await content(async (plain) => {
    batch.push(...encryption.update(plain));
    batched += plain.length;
    if (batched >= BATCH_BYTES) await flush();
  });
  batch.push(...encryption.final());
  await flush();
  await writer.finish();
  return { ...described, fileSha256: hash.digest('hex'), fileBytes };
}

/**
 * Removes what earlier attempts of this run left behind, and what other runs left more than a day before `current`.
 * Never throws: leftovers only take up space, and must not prevent a backup.
 */
export async function discardUnfinished(store: ObjectStore, current: CopyKey): Promise<void> {
  let failures = 0;
  for (const [name, bytes] of await store.list(namePrefix(current.cluster, current.kind)).catch(() => [])) {
    if (!name.endsWith(MARKER) || bytes >= 1024) continue;
    try {
      await discardIfAbandoned(store, name, current);
    } catch {
      if (++failures === MAX_FAILED_REMOVALS) return;
    }
  }
}

async function discardIfAbandoned(store: ObjectStore, marker: string, { run, time }: CopyKey): Promise<void> {
  const key = copyKeyIn(await readText(store, marker));
  if (!key || copyName(key) + MARKER !== marker) return;
  if (key.run === run || Date.parse(time) - Date.parse(key.time) > ABANDONED_MS)
    await settle(store, copyName(key));
}

/** Removes the marker, and the file too unless it has a record. */
async function settle(store: ObjectStore, name: string): Promise<void> {
  if (!(await store.list(name)).has(`${name}.json`)) {
    // Attempt both removals even if the first fails, because they need different permissions.
    await store.removeUnfinished(name).finally(() => store.remove(name));
  }
  await store.remove(name + MARKER);
}
