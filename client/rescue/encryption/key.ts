import { hash, randomBytes } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { replaceFile } from '../../../lib/atomic-file.ts';
import { exists } from '../../../lib/files.ts';
import { RescueError } from '../error.ts';
import { databaseOf, type RescueState, unusable } from '../state.ts';
import { KEY_BYTES } from './codec.ts';

/** Identifies a key in the record, and reveals nothing about it. */
export function keyIdOf(key: Uint8Array): string {
  return hash('sha256', key).slice(0, 16);
}

/** Reads the key of the database. Creates one only if no database has been encrypted with another. */
export async function readOrCreateKey(state: RescueState): Promise<Buffer> {
  const file = join(state.directory, 'payload-key');
  const saved = Buffer.from((await readFile(file, 'utf8').catch(() => '')).trim(), 'hex');
  const { keyId, isRepairing, isWatching } = state.record;
  if (keyId !== undefined && keyId !== keyIdOf(saved) && (await exists(databaseOf(state))))
    throw new RescueError(
      'RescueFailed',
      `${file} is missing, unreadable or damaged, so the runs of earlier rescues cannot be decrypted.`,
      isRepairing || isWatching
        ? `Restore that file to resume the unfinished repair. To give the repair up, move ${databaseOf(state)} elsewhere and add \`--resolve discard\`.`
        : `No repair is unfinished, so delete ${databaseOf(state)} and run the command again.`,
    );
  if (saved.length === KEY_BYTES) return saved;
  const key = randomBytes(KEY_BYTES);
  await replaceFile(file, `${key.toString('hex')}\n`, { mode: 0o600 }).catch(unusable);
  return key;
}
