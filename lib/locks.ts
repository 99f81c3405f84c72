import { mkdir, rm, rmdir, stat } from 'node:fs/promises';
import type { DatabaseSync } from 'node:sqlite';
import { type StagedFile, stageFile } from './atomic-file.ts';
import { sleep } from './wait.ts';

/** SQLITE_BUSY: another process holds the lock. */
const busy = 5;
const retryMs = 20;

/**
 * Opens an SQLite database exclusively, creating it if needed. On every platform, the lock is released when the
 * database is closed or the process exits, even after `kill -9`. Throws if the file is unusable or `signal` aborts.
 */
export async function openLocked(path: string, signal: AbortSignal): Promise<DatabaseSync> {
  // Imported lazily: older Node versions print an experimental warning, and most workers do not need SQLite.
  const { DatabaseSync: Database } = await import('node:sqlite');
  for (;;) {
    const database = new Database(path, { timeout: 0 });
    try {
      database.exec('BEGIN EXCLUSIVE');
      return database;
    } catch (error) {
      database.close();
      if ((error as { errcode?: number }).errcode !== busy) throw error;
    }
    await sleep(retryMs, signal);
  }
}

/**
 * Creates a temporary file that doubles as a lock. Returns undefined while another process holds it. A file older than
 * `staleMs` was left by a killed process, and is replaced.
 *
 * Prefer `openLocked`, except next to a user's files: its database would stay there, and released versions of cpr
 * respect only this lock.
 */
export async function claimFile(
  path: string,
  mode: number,
  staleMs: number,
): Promise<StagedFile | undefined> {
  await removeStaleLock(path, staleMs);
  return stageFile(path, mode).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'EEXIST') return undefined;
    throw error;
  });
}

/**
 * Removes a lock file that is older than `maxAgeMs`. Only one caller at a time may do so, or a second caller could
 * remove the new lock that the first has just acquired.
 */
async function removeStaleLock(path: string, maxAgeMs: number): Promise<void> {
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
