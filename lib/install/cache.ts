import { createHash } from 'node:crypto';
import { readdir, rename, rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { exists, hashFile } from '../files.ts';
import { type LockOptions, withLock } from '../locks.ts';
import { explainFullDisk, requireWritable } from './disk.ts';

/** An eight-digit hex hash of `parts`, used as the version in a cache directory's name. */
export function keyOf(...parts: readonly (string | Uint8Array)[]): string {
  const hash = createHash('sha256');
  for (const part of parts) hash.update(`${part.length}:`).update(part);
  return hash.digest('hex').slice(0, 8);
}

/** Digest of a file's content: "sha256:…". */
export async function digestOf(file: string, algorithm = 'sha256'): Promise<string> {
  return `${algorithm}:${(await hashFile(file, algorithm)).hex}`;
}

export interface OnceOptions extends LockOptions {
  /** Peak disk space in bytes, checked before the build starts. */
  needs?: number;
}

/**
 * Returns `target`, a file or directory, building it first if it is missing. `build` writes to a temporary path that
 * is renamed to `target` on completion; the next build cleans up after an interrupted build. A lock prevents
 * concurrent builds of the same target.
 */
export async function buildOnce(
  target: string,
  build: (path: string) => Promise<void>,
  options: OnceOptions,
): Promise<string> {
  if (await exists(target)) return target;
  return withLock(target, options, async () => {
    if (await exists(target)) return target;
    await requireWritable(dirname(target));
    await removeLeftovers(target);
    const path = `${target}.tmp-${process.pid}`;
    await explainFullDisk(options.what, path, options.needs, () => build(path));
    await rename(path, target);
    return target;
  });
}

/** Safe because no other process can be building while this process holds the lock. */
async function removeLeftovers(target: string): Promise<void> {
  const prefix = `${basename(target)}.tmp-`;
  for (const name of await readdir(dirname(target))) {
    if (name.startsWith(prefix)) await rm(join(dirname(target), name), { recursive: true, force: true });
  }
}
