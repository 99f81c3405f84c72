import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { mkdir, rm, rmdir, stat } from 'node:fs/promises';
import { connect, createServer } from 'node:net';
import type { DatabaseSync } from 'node:sqlite';
import { type StagedFile, stageFile } from './atomic-file.ts';
import type { TaskOptions } from './progress.ts';
import { sleep, succeeds } from './wait.ts';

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
  // The guard's name changes every `maxAgeMs`, so a process that is killed here does not block the others forever.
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

export interface LockOptions extends TaskOptions {
  /** Describes the holder's work to a waiting process, such as "kubelet". */
  what: string;
  /** Called instead of the progress message if another process holds the lock. */
  onHeld?: (pid: number) => void;
}

/**
 * Runs `work` while holding the machine-wide lock `name` (any string; for cached artifacts, their path). A second
 * process reports which process it is waiting for, and continues as soon as the holder finishes or dies.
 *
 * The lock is a listening socket in the abstract namespace, which is released when its process exits. A PID file would
 * survive `kill -9`, and two processes could race to take it over. Only Linux has such sockets; other systems build
 * nothing that two processes could corrupt.
 */
export async function withLock<T>(name: string, options: LockOptions, work: () => Promise<T>): Promise<T> {
  if (process.platform !== 'linux') return work();
  const release = await acquire(addressOf(name), options);
  try {
    return await work();
  } finally {
    await release();
  }
}

/** Whether any process holds the lock. Always false on systems other than Linux. */
export async function isHeld(name: string): Promise<boolean> {
  if (process.platform !== 'linux') return false;
  const socket = connect(addressOf(name));
  const isConnected = await succeeds(once(socket, 'connect'));
  socket.destroy();
  return isConnected;
}

function addressOf(name: string): string {
  const digest = createHash('sha256').update(name).digest('hex').slice(0, 32);
  return `\0control-plane-recovery/${digest}`;
}

type Release = () => Promise<void>;

async function acquire(address: string, options: LockOptions): Promise<Release> {
  for (let reported = false; ; reported = true) {
    options.signal?.throwIfAborted();
    const release = await listen(address, options.what);
    if (release) return release;
    await waitForRelease(address, options.signal, (holder) => {
      const pid = Number.parseInt(holder, 10);
      // Do not report contention within this process.
      if (reported || pid === process.pid) return;
      if (options.onHeld) return options.onHeld(pid);
      options.progress.say(`Process ${holder} is already doing this; waiting for it to finish.`);
    });
  }
}

/** Takes the lock, or returns undefined if it is held. The server sends its PID and task to waiting processes. */
function listen(address: string, what: string): Promise<Release | undefined> {
  return new Promise((resolve, reject) => {
    const waiting = new Set<{ destroy(): void }>();
    const server = createServer((socket) => {
      waiting.add(socket);
      socket.on('error', () => {});
      socket.on('close', () => waiting.delete(socket));
      socket.write(`${process.pid} (${what})`);
    });
    server.on('error', (error: NodeJS.ErrnoException) => {
      if (error.code === 'EADDRINUSE') resolve(undefined);
      else reject(error);
    });
    const release = async () => {
      const closed = server[Symbol.asyncDispose]();
      // Closing a connection wakes the waiting process. The server alone would wait for the connections to end.
      waiting.forEach((socket) => socket.destroy());
      await closed;
    };
    server.listen(address, () => resolve(release));
  });
}

/** Resolves once the holder has released the lock or exited. */
function waitForRelease(
  address: string,
  signal: AbortSignal | undefined,
  onHolder: (holder: string) => void,
): Promise<void> {
  return new Promise((resolve) => {
    const socket = connect(address);
    const onAbort = () => socket.destroy();
    signal?.addEventListener('abort', onAbort, { once: true });
    socket.setEncoding('utf8');
    socket.on('data', onHolder);
    socket.on('error', () => {});
    socket.on('close', () => {
      signal?.removeEventListener('abort', onAbort);
      resolve();
    });
  });
}
