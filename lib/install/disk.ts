import { existsSync } from 'node:fs';
import { access, constants, mkdir, rm, statfs } from 'node:fs/promises';
import { dirname } from 'node:path';
import { sizeOf } from '../../domain/text.ts';

/** The disk is full or not writable, so a fallback would fail too. */
export class DiskError extends Error {}

/**
 * Runs `work`, which writes to `path`. If the disk is or becomes full, removes the partial output and throws an error
 * with the location and the required space.
 */
export async function explainFullDisk(
  what: string,
  path: string,
  needs: number | undefined,
  work: () => Promise<void>,
): Promise<void> {
  if (needs !== undefined) await requireSpace(what, dirname(path), needs);
  try {
    await work();
  } catch (error) {
    await rm(path, { recursive: true, force: true });
    if (!isDiskFull(error)) throw error;
    throw new DiskError(await diskFullMessage(what, path, needs), { cause: error });
  }
}

/**
 * Throws if the file system of `path` (which need not exist yet) has less than `needs` bytes free. `variable` is the
 * environment variable that relocates `path`.
 */
export async function requireSpace(
  what: string,
  path: string,
  needs: number,
  variable = 'XDG_CACHE_HOME',
): Promise<void> {
  const free = await freeBytes(path);
  if (free >= needs) return;
  throw new DiskError(
    `Not enough disk space for ${what}: ${sizeOf(needs)} needed at ${path}, ${sizeOf(free)} free. ` +
      `Free some space, or set ${variable} to a directory on a larger disk.`,
  );
}

/** Bytes available to this user on the file system of the nearest existing parent of `path`. */
async function freeBytes(path: string): Promise<number> {
  let dir = path;
  while (!existsSync(dir) && dirname(dir) !== dir) dir = dirname(dir);
  const { bavail, bsize } = await statfs(dir);
  return bavail * bsize;
}

/** Creates `dir` if it is missing, and throws if this user cannot write to it. */
export async function requireWritable(dir: string): Promise<void> {
  try {
    await mkdir(dir, { recursive: true });
    await access(dir, constants.W_OK);
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? String(error.code) : String(error);
    throw new DiskError(
      `Cannot write to ${dir} (${code}). Make it writable for this user, or set XDG_CACHE_HOME to a writable directory.`,
      { cause: error },
    );
  }
}

/** Tools report a full disk either as an errno or as text on stderr. */
export function isDiskFull(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  return (
    ('code' in error && error.code === 'ENOSPC') ||
    /no space left on device|ENOSPC|don't have enough free space|tar: .* wrote only \d+ of/i.test(
      error.message,
    )
  );
}

async function diskFullMessage(what: string, path: string, needs: number | undefined): Promise<string> {
  const amount = needs === undefined ? '' : ` (it needs about ${sizeOf(needs)})`;
  const free = sizeOf(await freeBytes(path));
  return (
    `The disk filled up while creating ${what} at ${dirname(path)}${amount}; ${free} free now. ` +
    'The incomplete files were removed. Free some space, or set XDG_CACHE_HOME to a directory on a larger disk, ' +
    'and run the same command again.'
  );
}
