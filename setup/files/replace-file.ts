import type { Stats } from 'node:fs';
import { type FileHandle, open, readFile, readlink, rename, rm, stat } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { removeStaleLock } from '../../activities/connections/stale-lock.ts';
import { makeDirectory } from '../../lib/files.ts';
import { setupError } from '../error.ts';

/** Longer than any update takes, so an older file was left by a killed process. */
const ABANDONED_MS = 10_000;

/**
 * Updates a file atomically, preserving its mode and owner and following symbolic links. A concurrent `cpr setup` waits
 * until `change` finishes. `change` receives undefined if the file does not exist, and returns undefined to skip the
 * write.
 */
export async function changeFile(
  path: string,
  change: (bytes: Buffer | undefined) => Promise<Buffer | undefined> | Buffer | undefined,
  { mode = 0o644 }: { mode?: number } = {},
): Promise<void> {
  const file = await targetOf(path);
  const unfinished = join(dirname(file), `.${basename(file)}.unfinished`);
  const handle = await claim(unfinished, mode);
  try {
    const content = await change(await readIfExists(file));
    if (content === undefined) return await rm(unfinished, { force: true });
    await handle.writeFile(content);
    await handle.sync();
    const before = await stat(file).catch(() => undefined);
    if (before) await takeOwnership(handle, file, before);
    await rename(unfinished, file);
  } catch (error) {
    await rm(unfinished, { force: true });
    throw error;
  } finally {
    await handle.close();
  }
}

export async function readIfExists(file: string): Promise<Buffer | undefined> {
  return readFile(file).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return undefined;
    throw setupError('failed', `Cannot read ${file}: ${error.message}`);
  });
}

/** The temporary file doubles as the lock. */
async function claim(unfinished: string, mode: number) {
  await makeDirectory(dirname(unfinished)).catch((error: unknown) => {
    throw cannotWrite(unfinished, error);
  });
  for (let tries = 0; tries < 300; tries++) {
    try {
      return await open(unfinished, 'wx', mode);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw cannotWrite(unfinished, error);
    }
    await removeStaleLock(unfinished, ABANDONED_MS);
    await sleep(50);
  }
  throw setupError('failed', `${unfinished} is locked by another \`cpr setup\` that has not finished.`);
}

function cannotWrite(file: string, error: unknown): Error {
  return setupError('failed', `Cannot write to ${dirname(file)}: ${(error as Error).message}`, {
    next: 'Make the directory writable for this user, or specify another inventory with --config.',
  });
}

/** Resolves symbolic links, including dangling ones. */
async function targetOf(path: string): Promise<string> {
  let file = resolve(path);
  for (let links = 0; links < 40; links++) {
    const target = await readlink(file).catch(() => undefined);
    if (target === undefined) return file;
    file = resolve(dirname(file), target);
  }
  throw setupError('failed', `${path} is a symbolic link loop.`);
}

async function takeOwnership(handle: FileHandle, file: string, { uid, gid, mode }: Stats): Promise<void> {
  const own = await handle.stat();
  if (own.uid !== uid || own.gid !== gid) {
    await handle.chown(uid, gid).catch(() => {
      throw setupError(
        'failed',
        `${file} belongs to another user or group, and this user cannot preserve its ownership.`,
        {
          next: 'Run the command as the owner of the file, or with sudo.',
        },
      );
    });
  }
  await handle.chmod(mode & 0o7777);
}
