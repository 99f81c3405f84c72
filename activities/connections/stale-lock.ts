import { mkdir, rm, rmdir, stat } from 'node:fs/promises';

/**
 * Removes a lock file that is older than `maxAgeMs`. Only one caller at a time may do so, or a second caller could
 * remove the new lock that the first has just acquired.
 */
export async function removeStaleLock(path: string, maxAgeMs: number): Promise<void> {
  const isStale = (now: number) =>
    stat(path).then(
      ({ mtimeMs }) => now - mtimeMs > maxAgeMs,
      () => false,
    );
  if (!(await isStale(Date.now()))) return;
  // The name expires, so a process that is killed here does not block the others forever.
  const guard = `${path}.${Math.floor(Date.now() / maxAgeMs)}`;
  try {
    await mkdir(guard);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return;
    throw error;
  }
  try {
    // A shared volume stamps files with its server's clock, which may be behind ours.
    if (await isStale((await stat(guard)).mtimeMs)) await rm(path, { force: true });
  } finally {
    await rmdir(guard);
  }
}
