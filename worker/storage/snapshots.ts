import { createHash, type Hash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { link, open, readFile } from 'node:fs/promises';
import { Readable } from 'node:stream';
import type { ReadableStream as NodeReadableStream } from 'node:stream/web';
import { Decrypter } from 'age-encryption';
import { digestOf, listCopies, type StoredCopy } from '../../activities/connections/copy-store.ts';
import { decodeTextFile } from '../../domain/text-file.ts';
import { stageFile } from '../../lib/atomic-file.ts';

/** Lists, verifies and decrypts encrypted snapshot copies on the worker's host. */

export { listCopies, type StoredCopy };

export interface CopyCheck {
  /** Whether the copy was decrypted. Without a private key, only its size and hash are checked. */
  opened: boolean;
  /** One sentence each. Empty when the copy matches its record. */
  faults: string[];
}

const trailerBytes = 32;

/** With `identities`, also decrypts the copy in memory and verifies the snapshot as `etcdutl snapshot restore` does. */
export async function checkCopy(copy: StoredCopy, identities: string[] = []): Promise<CopyCheck> {
  const { path, record } = copy;
  const faults: string[] = [];
  const head = await headOf(path);
  if (!head.startsWith('age-encryption.org/v1\n')) faults.push('the file is not age-encrypted');
  const is = await digestOf(path);
  if (is.bytes !== record.fileBytes)
    faults.push(`the file has ${is.bytes} bytes, expected ${record.fileBytes}`);
  else if (is.sha256 !== record.fileSha256) faults.push('the SHA-256 of the file does not match its record');
  if (identities.length === 0) return { opened: false, faults };
  const plain = await decrypt(copy, identities, async () => {}).catch((error: Error) => error);
  if (plain instanceof Error)
    return { opened: false, faults: [...faults, `the file cannot be decrypted: ${plain.message}`] };
  return { opened: true, faults: [...faults, ...plain] };
}

/**
 * Decrypts a copy to a new file, which gets its final name only after all checks pass. Throws if the file exists or
 * the copy does not match its record.
 */
export async function decryptCopy(copy: StoredCopy, identities: string[], to: string): Promise<void> {
  await using file = await stageFile(`${to}.part`, 0o600);
  const faults = await decrypt(copy, identities, (bytes) => file.handle.appendFile(bytes));
  if (faults.length > 0) throw new Error(faults.join('; '));
  await file.handle.sync();
  // Unlike a rename, a link never overwrites `to`.
  await link(file.path, to);
}

/** Reads the private keys from an `age-keygen` file. Throws if there are none. */
export async function readIdentities(path: string): Promise<string[]> {
  const lines = decodeTextFile(await readFile(path))
    .split('\n')
    .map((line) => line.trim());
  const keys = lines.filter((line) => line.startsWith('AGE-SECRET-KEY-'));
  if (keys.length === 0) throw new Error(`${path} contains no age private key (AGE-SECRET-KEY-1…)`);
  if (!keys.every(isIdentity)) throw new Error(`a private key in ${path} is corrupt`);
  return keys;
}

/** Swallows the library's error, which would include the key. */
function isIdentity(key: string): boolean {
  try {
    new Decrypter().addIdentity(key);
    return true;
  } catch {
    return false;
  }
}

/** Streams the decrypted bytes to `take` and returns any verification failures. */
async function decrypt(
  { path, record }: StoredCopy,
  identities: string[],
  take: (bytes: Uint8Array) => Promise<void>,
): Promise<string[]> {
  const decrypter = new Decrypter();
  for (const identity of identities) decrypter.addIdentity(identity);
  const encrypted = Readable.toWeb(createReadStream(path)) as NodeReadableStream<Uint8Array>;
  const whole = createHash('sha256');
  const trailer = createTrailerCheck();
  let bytes = 0;
  for await (const chunk of await decrypter.decrypt(encrypted)) {
    whole.update(chunk);
    trailer.update(chunk);
    bytes += chunk.length;
    await take(chunk);
  }
  return [
    ...(bytes === record.bytes ? [] : [`the snapshot has ${bytes} bytes, expected ${record.bytes}`]),
    ...(whole.digest('hex') === record.sha256
      ? []
      : ['the snapshot’s SHA-256 does not match the verified hash']),
    ...(trailer.matches() ? [] : ['the snapshot’s integrity trailer does not match']),
  ];
}

/** The last 32 bytes of a snapshot are the SHA-256 of the bytes before them. */
function createTrailerCheck(): { update(chunk: Uint8Array): void; matches(): boolean } {
  const hash: Hash = createHash('sha256');
  let last = Buffer.alloc(0);
  return {
    update(chunk) {
      const joined = Buffer.concat([last, chunk]);
      const cut = Math.max(0, joined.length - trailerBytes);
      hash.update(joined.subarray(0, cut));
      last = joined.subarray(cut);
    },
    matches: () => last.length === trailerBytes && hash.digest().equals(last),
  };
}

async function headOf(path: string): Promise<string> {
  await using file = await open(path, 'r');
  const { buffer, bytesRead } = await file.read(Buffer.alloc(64), 0, 64, 0);
  return buffer.toString('latin1', 0, bytesRead);
}
