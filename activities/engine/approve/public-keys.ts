import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { keygen } from './ssh-keygen.ts';

/** Keeps the arguments and the output of one ssh-keygen call within their limits. */
const BATCH = 250;

/** Maps each key that ssh-keygen can read to its fingerprint. Truncated and corrupt keys are absent. */
export function fingerprintsOf(keys: string[], signal: AbortSignal): Promise<Map<string, string>> {
  return inBatches(keys, async (batch) => {
    // ssh-keygen silently skips what it cannot read, so the comment identifies each key.
    const input = batch.map((key, index) => `${key} ${index}\n`).join('');
    const { stdout } = await keygen(['-l', '-f', '-'], input, signal);
    return [...stdout.matchAll(/^\d+ (\S+) (\d+) \(/gm)].map(([, fingerprint = '', index]) => [
      batch[Number(index)] ?? '',
      fingerprint,
    ]);
  });
}

/** Whether a binary revocation list contains each key. ssh-keygen must be able to read the list and the keys. */
export function revokedByKrl(
  keys: string[],
  krl: Buffer,
  signal: AbortSignal,
): Promise<Map<string, boolean>> {
  return inBatches(keys, async (batch) => {
    await using directory = await mkdtempDisposable(join(tmpdir(), 'cpr-revoked-'));
    const list = join(directory.path, 'krl');
    const fileOf = (index: number) => join(directory.path, `${index}.pub`);
    await Promise.all([
      writeFile(list, krl),
      ...batch.map((key, index) => writeFile(fileOf(index), `${key}\n`)),
    ]);
    const files = batch.map((_, index) => fileOf(index));
    const { stdout, stderr } = await keygen(['-Q', '-f', list, ...files], '', signal);
    const answers = stdout.match(/: (ok|REVOKED)$/gm) ?? [];
    if (answers.length !== batch.length) throw new Error(`ssh-keygen -Q failed: ${stderr.trim()}`);
    return batch.map((key, index) => [key, answers[index] !== ': ok']);
  });
}

async function inBatches<T>(
  keys: string[],
  ask: (batch: string[]) => Promise<[string, T][]>,
): Promise<Map<string, T>> {
  const distinct = [...new Set(keys)].filter((key) => key !== '');
  const batches = Array.from({ length: Math.ceil(distinct.length / BATCH) }, (_, index) =>
    distinct.slice(index * BATCH, (index + 1) * BATCH),
  );
  return new Map((await Array.fromAsync(batches, ask)).flat());
}
