import { type ChildProcess, fork } from 'node:child_process';
import { extname, join } from 'node:path';
import type { CommandResult } from '../command-limits.ts';
import { runProcess } from '../process.ts';
import type { ForkOptions, ForkReply, ForkRequest } from './main.ts';

/** The server enforces a command's timeout. If it is this late, it is hung. */
const GRACE_MS = 5000;
const MAX_ENDINGS = 8;

interface ForkServer {
  child: ChildProcess;
  waiting: Map<number, (result?: CommandResult) => void>;
  /** The last parts of inputs, which the server keeps. The index is the key. */
  endings: Uint8Array[];
}

let server: ForkServer | undefined;
let lastId = 0;

/**
 * Like `runProcess`, but a small process starts the command. Forking a worker blocks its event loop for about 10 ms,
 * because the kernel copies its page tables. If the fork server fails, the command is run directly, so it must be safe
 * to run twice. If the input is in parts, the last one must never change.
 */
export async function runInForkServer(
  argv: readonly string[],
  { signal, ...options }: ForkOptions & { timeoutMs: number; signal?: AbortSignal | undefined },
): Promise<CommandResult> {
  signal?.throwIfAborted();
  const current = (server ??= startServer());
  const { child, waiting, endings } = current;
  const id = ++lastId;
  const { promise, resolve } = Promise.withResolvers<CommandResult | undefined>();
  // Without a free file descriptor, the child has no channel, and reports an error later.
  const send = (request: ForkRequest) => child.connected && child.send(request);
  const stop = () => send({ id });
  // This timer also keeps the process alive until the reply.
  const timer = setTimeout(() => discard(current), (options.maxMs ?? options.timeoutMs) + GRACE_MS);
  waiting.set(id, resolve);
  signal?.addEventListener('abort', stop);
  send({ id, argv, ...splitEnding({ ...options, env: { ...process.env, ...options.env } }, endings) });
  const result = await promise;
  signal?.removeEventListener('abort', stop);
  clearTimeout(timer);
  waiting.delete(id);
  signal?.throwIfAborted();
  return result ?? (await runProcess(argv, { ...options, signal }));
}

/** Sends a script's code only once. Copies of it would make the server grow, and so make every fork slower. */
function splitEnding(options: ForkOptions, endings: Uint8Array[]): Pick<ForkRequest, 'options' | 'ending'> {
  const parts = Array.isArray(options.input) ? options.input : [];
  const bytes = parts.at(-1);
  if (!bytes) return { options };
  const isNew = !endings.includes(bytes);
  if (isNew && endings.length === MAX_ENDINGS) return { options };
  if (isNew) endings.push(bytes);
  return {
    options: { ...options, input: parts.slice(0, -1) },
    ending: { key: endings.indexOf(bytes), ...(isNew && { bytes }) },
  };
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
  const started: ForkServer = { child, waiting: new Map(), endings: [] };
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
