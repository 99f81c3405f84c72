import type { DatabaseSync } from 'node:sqlite';
import { pause } from '../heartbeat.ts';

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
    await pause(retryMs, signal);
  }
}
