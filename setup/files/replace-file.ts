import type { Stats } from 'node:fs';
import { type FileHandle, open, readFile, readlink, rename, rm, stat } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { makeDirectory } from '../../activities/connections/make-directory.ts';
import { removeStaleLock } from '../../activities/connections/stale-lock.ts';
import { setupError } from '../error.ts';

/** Longer than any change takes; the file of a process that was killed is older. */
const ABANDONED_MS = 10_000;

/**
 * Changes a file in one moment: whoever reads it sees the old or the new content. It keeps its mode and owner, and stays where a symbolic
 * link points. While `change` works, another `cpr setup` waits. `change` gets undefined if there is no file; if it returns undefined,
 * nothing is written.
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
    const content = await change(await readIfThere(file));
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

export async function readIfThere(file: string): Promise<Buffer | undefined> {
  return readFile(file).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return undefined;
    throw setupError('failed', `${file} cannot be read: ${error.message}`);
  });
}

/** The unfinished file is the lock, too. */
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
  throw setupError('failed', `${unfinished} belongs to another \`cpr setup\` that does not end.`);
}

function cannotWrite(file: string, error: unknown): Error {
  return setupError('failed', `${dirname(file)} cannot be written: ${(error as Error).message}`, {
    next: 'Make it writable for this user, or name another inventory with --config.',
  });
}

/** Also of a link to a file that is not there yet. */
async function targetOf(path: string): Promise<string> {
  let file = resolve(path);
  for (let links = 0; links < 40; links++) {
    const target = await readlink(file).catch(() => undefined);
    if (target === undefined) return file;
    file = resolve(dirname(file), target);
  }
  throw setupError('failed', `${path} is a symbolic link that leads in a circle.`);
}

async function takeOwnership(handle: FileHandle, file: string, { uid, gid, mode }: Stats): Promise<void> {
  const own = await handle.stat();
  if (own.uid !== uid || own.gid !== gid) {
    await handle.chown(uid, gid).catch(() => {
      throw setupError(
        'failed',
        `${file} belongs to another user or group, and this user may not keep it so.`,
        {
          next: 'Run the command as its owner, or with sudo.',
        },
      );
    });
  }
  await handle.chmod(mode & 0o7777);
}
