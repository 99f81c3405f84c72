import { type ChildProcess, fork } from 'node:child_process';
import { extname, join } from 'node:path';
import type { CommandResult } from '../command-limits.ts';
import { runProcess } from '../process.ts';
import type { ForkOptions, ForkReply, ForkRequest } from './main.ts';

/** The server enforces a command's timeout. If it is this late, it is hung. */
const GRACE_MS = 5000;

interface ForkServer {
  child: ChildProcess;
  waiting: Map<number, (result?: CommandResult) => void>;
}

let server: ForkServer | undefined;
let lastId = 0;

/**
 * Like `runProcess`, but a small process starts the command. Forking a worker blocks its event loop for about 10 ms,
 * because the kernel copies its page tables. If the fork server fails, the command is run directly, so it must be safe
 * to run twice.
 */
export async function runInForkServer(
  argv: readonly string[],
  { signal, ...options }: ForkOptions & { timeoutMs: number; signal?: AbortSignal | undefined },
): Promise<CommandResult> {
  signal?.throwIfAborted();
  const { child, waiting } = (server ??= startServer());
  const id = ++lastId;
  const { promise, resolve } = Promise.withResolvers<CommandResult | undefined>();
  // Without a free file descriptor, the child has no channel, and reports an error later.
  const send = (request: ForkRequest) => child.connected && child.send(request);
  const stop = () => send({ id });
  // This timer also keeps the process alive until the reply.
  const timer = setTimeout(
    () => discard({ child, waiting }),
    (options.maxMs ?? options.timeoutMs) + GRACE_MS,
  );
  waiting.set(id, resolve);
  signal?.addEventListener('abort', stop);
  send({ id, argv, options: { ...options, env: { ...process.env, ...options.env } } });
  const result = await promise;
  signal?.removeEventListener('abort', stop);
  clearTimeout(timer);
  waiting.delete(id);
  signal?.throwIfAborted();
  return result ?? (await runProcess(argv, { ...options, signal }));
}

function startServer(): ForkServer {
  // The installed package has .js files.
  const child = fork(join(import.meta.dirname, `main${extname(import.meta.filename)}`), {
    execArgv: ['--max-semi-space-size=1'],
    // Each request brings the current environment.
    env: {},
    // Ctrl-C must not reach it while the worker finishes its activities. It exits when the worker does.
    detached: true,
    serialization: 'advanced',
    stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
  });
  const started: ForkServer = { child, waiting: new Map() };
  child.on('message', ({ id, result }: ForkReply) => started.waiting.get(id)?.(result));
  for (const event of ['error', 'exit']) child.on(event, () => discard(started));
  child.unref();
  child.channel?.unref();
  return started;
}

function discard({ child, waiting }: ForkServer): void {
  if (server?.child === child) server = undefined;
  if (child.pid !== undefined) child.kill('SIGKILL');
  for (const resolve of waiting.values()) resolve();
}
