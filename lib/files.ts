import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { access, mkdir, stat } from 'node:fs/promises';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';

/**
 * Creates a directory and its parents with mode 0700. Node's `recursive` option hangs if the file system returns ENOENT
 * inside an existing directory, as /proc does; this function throws instead.
 */
export async function makeDirectory(path: string): Promise<void> {
  await makeOne(path).catch(async (error: NodeJS.ErrnoException) => {
    if (error.code !== 'ENOENT' || dirname(path) === path) throw error;
    await makeDirectory(dirname(path));
    await makeOne(path);
  });
}

async function makeOne(path: string): Promise<void> {
  await mkdir(path, { mode: 0o700 }).catch(async (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EEXIST' || !(await isDirectory(path))) throw error;
  });
}

function isDirectory(path: string): Promise<boolean> {
  return stat(path).then(
    (found) => found.isDirectory(),
    () => false,
  );
}

/** Whether `path` exists and this user has the permissions in `mode`, such as `constants.X_OK`. */
export function exists(path: string, mode?: number): Promise<boolean> {
  return access(path, mode).then(
    () => true,
    () => false,
  );
}

/** The hexadecimal hash and the length of a file. */
export async function hashFile(path: string, algorithm = 'sha256'): Promise<{ hex: string; bytes: number }> {
  const hash = createHash(algorithm);
  const stream = createReadStream(path);
  await pipeline(stream, hash);
  return { hex: hash.digest('hex'), bytes: stream.bytesRead };
}

/** Cache for built and downloaded artifacts. Deleting it only causes a rebuild. */
export function cacheDirectory(env: NodeJS.ProcessEnv = process.env): string {
  return join(env['XDG_CACHE_HOME'] || join(homedir(), '.cache'), 'control-plane-recovery');
}

/** For files that cannot be recreated, such as the state of an interrupted rescue. */
export function stateDirectory(env: NodeJS.ProcessEnv): string {
  return join(
    env['XDG_STATE_HOME'] || join(env['HOME'] || homedir(), '.local', 'state'),
    'control-plane-recovery',
  );
}
