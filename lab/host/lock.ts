import { createHash } from 'node:crypto';
import { connect, createServer, type Server } from 'node:net';
import type { Progress } from './progress.ts';

export interface LockOptions {
  /** Describes the holder's work to a waiting process, such as "kubelet". */
  what: string;
  progress: Progress;
  signal?: AbortSignal | undefined;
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
  const server = await acquire(addressOf(name), options);
  try {
    return await work();
  } finally {
    await new Promise((resolve) => server.close(resolve));
  }
}

/** Whether any process holds the lock. Always false on systems other than Linux. */
export async function isHeld(name: string): Promise<boolean> {
  if (process.platform !== 'linux') return false;
  const socket = connect(addressOf(name));
  const isConnected = await new Promise<boolean>((resolve) => {
    socket.on('connect', () => resolve(true));
    socket.on('error', () => resolve(false));
  });
  socket.destroy();
  return isConnected;
}

function addressOf(name: string): string {
  return `\0control-plane-recovery/${digest(name)}`;
}

async function acquire(address: string, options: LockOptions): Promise<Server> {
  for (let reported = false; ; reported = true) {
    options.signal?.throwIfAborted();
    const server = await listen(address, options.what);
    if (server) return server;
    await waitForRelease(address, options.signal, (holder) => {
      // Do not report contention within this process.
      if (reported || holder.startsWith(`${process.pid} `)) return;
      options.progress.say(`Process ${holder} is already doing this; waiting for it to finish.`);
    });
  }
}

/** The listening server, or undefined if the lock is held. The server sends its PID and task to waiting processes. */
function listen(address: string, what: string): Promise<Server | undefined> {
  return new Promise((resolve, reject) => {
    const waiting = new Set<{ destroy(): void }>();
    const server = createServer((socket) => {
      waiting.add(socket);
      socket.on('error', () => {});
      socket.on('close', () => waiting.delete(socket));
      socket.write(`${process.pid} (${what})`);
    });
    server.on('close', () => {});
    server.on('error', (error: NodeJS.ErrnoException) => {
      if (error.code === 'EADDRINUSE') resolve(undefined);
      else reject(error);
    });
    const close = server.close.bind(server);
    // Closing a connection wakes the waiting process. close() alone would wait for the connections to end.
    server.close = (done) => {
      const closing = close(done);
      waiting.forEach((socket) => socket.destroy());
      return closing;
    };
    server.listen(address, () => resolve(server));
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

function digest(name: string): string {
  return createHash('sha256').update(name).digest('hex').slice(0, 32);
}
