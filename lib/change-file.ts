import type { Stats } from 'node:fs';
import { type FileHandle, readFile, readlink, stat } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { copyOwner, type StagedFile } from './atomic-file.ts';
import { makeDirectory } from './files.ts';
import { claimFile } from './locks.ts';
import { poll } from './wait.ts';

/** `next`: what the user can do about it. */
export class FileError extends Error {
  readonly next: string | undefined;

  constructor(message: string, next?: string) {
    super(message);
    this.next = next;
  }
}

/** Longer than any update takes, so an older file was left by a killed process. */
const ABANDONED_MS = 10_000;

/**
 * Updates a file atomically, preserving its mode and owner and following symbolic links. A concurrent caller waits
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
  await using staged = await claim(unfinished, mode);
  const content = await change(await readIfExists(file));
  if (content === undefined) return;
  await staged.handle.writeFile(content);
  const before = await stat(file).catch(() => undefined);
  if (before) await takeOwnership(staged.handle, file, before);
  await staged.commit(file);
}

export async function readIfExists(file: string): Promise<Buffer | undefined> {
  return readFile(file).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return undefined;
    throw new FileError(`Cannot read ${file}: ${error.message}`);
  });
}

/** The temporary file doubles as the lock. */
async function claim(unfinished: string, mode: number): Promise<StagedFile> {
  try {
    await makeDirectory(dirname(unfinished));
    const staged = await poll(() => claimFile(unfinished, mode, ABANDONED_MS), {
      maxTries: 300,
      everyMs: 50,
    });
    if (staged) return staged;
  } catch (error) {
    throw new FileError(
      `Cannot write to ${dirname(unfinished)}: ${(error as Error).message}`,
      'Make the directory writable for this user, or specify another inventory with --config.',
    );
  }
  throw new FileError(`${unfinished} is locked by another \`cpr setup\` that has not finished.`);
}

/** Resolves symbolic links, including dangling ones. */
async function targetOf(path: string): Promise<string> {
  let file = resolve(path);
  for (let links = 0; links < 40; links++) {
    const target = await readlink(file).catch(() => undefined);
    if (target === undefined) return file;
    file = resolve(dirname(file), target);
  }
  throw new FileError(`${path} is a symbolic link loop.`);
}

async function takeOwnership(handle: FileHandle, file: string, before: Stats): Promise<void> {
  await copyOwner(handle, before).catch(() => {
    const what = `${file} belongs to another user or group, and this user cannot preserve its ownership.`;
    throw new FileError(what, 'Run the command as the owner of the file, or with sudo.');
  });
  await handle.chmod(before.mode & 0o7777);
}
