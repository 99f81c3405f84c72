import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { cut } from '../domain/text.ts';
import { type CommandResult, type Limits, watchLimits } from './command-limits.ts';

/** Data for stdin, whole or in parts. */
export type Input = string | Uint8Array | Uint8Array[];

export interface ProcessOptions extends Limits {
  /** Written to stdin, which is /dev/null otherwise. */
  input?: Input;
  /** Streamed to stdin after `input`. If it throws, the command sees the end of its input, and the error is rethrown. */
  upload?: () => AsyncIterable<Uint8Array>;
  cwd?: string;
  /** Added to this process's environment. */
  env?: NodeJS.ProcessEnv;
  /** Lets the command prompt the user: it keeps the terminal and stderr, and gets no process group of its own. */
  attended?: boolean;
  /**
   * Receives stdout as it arrives, instead of it being collected. Reading pauses while the callback is behind. If it
   * throws, the command is killed.
   */
  take?: (chunk: Buffer) => Promise<void>;
  onSpawn?: (child: ChildProcess) => void;
  /** How to stop the command. By default, its process group gets SIGKILL. */
  kill?: (child: ChildProcess) => void;
}

/** Lets the command keep writing while `take` waits for a disk or the network. */
const MAX_QUEUED_BYTES = 2 * 1024 ** 2;

/**
 * Runs a command in its own process group, and stops it when it exceeds a limit or `signal` aborts. Throws if it cannot
 * be started, and with the signal's reason after an abort; never because of its exit code.
 */
export async function runProcess(
  argv: readonly string[],
  options: ProcessOptions,
): Promise<CommandResult & { killedBy?: NodeJS.Signals }> {
  const { take, signal, kill = ({ pid }) => killGroup(pid) } = options;
  signal?.throwIfAborted();
  const child = start(argv, options);
  let exceeded: string | undefined;
  const watcher = watchLimits(options, (why) => {
    exceeded ??= why;
    kill(child);
  });
  const consumer = createConsumer(child.stdout, take, () => kill(child));
  child.stdout?.on('data', (chunk: Buffer) => watcher.admit(chunk) && consumer.push(chunk));
  child.stderr?.on('data', (chunk: Buffer) => watcher.addStderr(chunk));
  const fed = child.stdin && feed(child.stdin, options);
  options.onSpawn?.(child);
  const closed = once(child, 'close').finally(() => watcher[Symbol.dispose]());
  const [code, killedBy] = (await closed) as [number | null, NodeJS.Signals | null];
  const stdout = await consumer.settled(signal);
  if (fed?.error !== undefined) throw asError(fed.error);
  return {
    code: code ?? undefined,
    stdout,
    stderr: watcher.stderr(),
    ...(exceeded && { cut: exceeded }),
    ...(killedBy && { killedBy }),
  };
}

function start(
  [command = '', ...args]: readonly string[],
  { input, attended, cwd, env }: ProcessOptions,
): ChildProcess {
  return spawn(command, args, {
    cwd,
    env: { ...process.env, ...env },
    detached: !attended,
    stdio: [input === undefined ? 'ignore' : 'pipe', 'pipe', attended ? 'inherit' : 'pipe'],
  });
}

/** If the command exits without reading its input, its exit code matters, not the broken pipe. */
function feed(stdin: Writable, { input = '', upload }: ProcessOptions): { error?: unknown } {
  const result: { error?: unknown } = {};
  stdin.on('error', () => {});
  for (const part of [input].flat()) stdin.write(part);
  async function* uploaded() {
    try {
      yield* upload!();
    } catch (error) {
      result.error = error;
    }
  }
  if (upload) pipeline(uploaded(), stdin).catch(() => {});
  else stdin.end();
  return result;
}

/** Delivers chunks in order. When a process exits, its remaining output arrives even if the stream is paused. */
function createConsumer(stdout: Readable | null, take: ProcessOptions['take'], kill: () => void) {
  const collected: Buffer[] = [];
  let error: unknown;
  let queue = Promise.resolve();
  let queuedBytes = 0;
  const consume = async (chunk: Buffer) => {
    try {
      if (error === undefined) await take?.(chunk);
    } catch (thrown) {
      error = thrown ?? new Error('refused');
      kill();
    }
    queuedBytes -= chunk.length;
    // Also after an error: a paused stream never closes.
    if (queuedBytes < MAX_QUEUED_BYTES) stdout?.resume();
  };
  return {
    push(chunk: Buffer): void {
      if (!take) return void collected.push(chunk);
      queuedBytes += chunk.length;
      if (queuedBytes >= MAX_QUEUED_BYTES) stdout?.pause();
      queue = queue.then(() => consume(chunk));
    },
    /** Returns the collected output after the last chunk. Throws after an abort, or if `take` threw. */
    async settled(signal: AbortSignal | undefined): Promise<string> {
      await queue;
      if (signal?.aborted) throw asError(signal.reason);
      if (error !== undefined) throw asError(error);
      return Buffer.concat(collected).toString('utf8');
    },
  };
}

/** Signals a detached process and everything it started. */
export function killGroup(pid: number | undefined, signal: NodeJS.Signals = 'SIGKILL'): void {
  if (pid === undefined) return;
  try {
    process.kill(-pid, signal);
  } catch {
    // Already exited.
  }
}

/** A process of another user counts as alive. */
export function isAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== 'ESRCH';
  }
}

function asError(reason: unknown): Error {
  return reason instanceof Error ? reason : new Error('aborted');
}

export interface RunOptions extends Pick<ProcessOptions, 'input' | 'timeoutMs' | 'signal' | 'cwd' | 'env'> {
  /** On Linux, kills the command even if this process gets `kill -9`. Use for long-running commands. */
  dieWithParent?: boolean;
  /** Called for each line of output. */
  onLine?: (line: string, stream: 'stdout' | 'stderr') => void;
}

export interface RunResult {
  /** Exit code, or -1 if a signal killed the command (see `killedBy`). */
  code: number;
  stdout: string;
  stderr: string;
  killedBy?: NodeJS.Signals;
}

/** From util-linux, which every Debian system has. */
const SETPRIV = '/usr/bin/setpriv';
const STDERR_LINES_IN_ERROR = 8;

/** Running process groups. Each command leads its own group, which would otherwise outlive this process. */
const running = new Set<ChildProcess>();
process.on('exit', () => running.forEach(({ pid }) => killGroup(pid)));

/**
 * Runs a command to completion. Does not throw on a non-zero exit code. Throws if the command cannot be started or
 * times out, or with the abort reason if `signal` aborts, once the whole process group has exited.
 */
export async function run(argv: readonly string[], options: RunOptions = {}): Promise<RunResult> {
  if (argv.length === 0) throw new Error('run: no command given');
  const wrapper = options.dieWithParent && existsSync(SETPRIV) ? [SETPRIV, '--pdeathsig', 'KILL', '--'] : [];
  const onSpawn = (child: ChildProcess) => track(child, options);
  const explainSpawnError = (error: NodeJS.ErrnoException) => {
    if (!error.syscall?.startsWith('spawn')) throw error;
    const why =
      error.code === 'ENOENT' && !options.cwd ? 'is not installed' : `cannot be started: ${error.message}`;
    throw new Error(`${argv[0]} ${why}`, { cause: error });
  };
  const ending = runProcess([...wrapper, ...argv], { ...options, onSpawn, kill: terminate });
  const { code = -1, cut: exceeded, ...output } = await ending.catch(explainSpawnError);
  if (exceeded !== undefined) throw new Error(`${cut(argv.join(' '), 200)} ${exceeded}`);
  return { code, ...output };
}

/** Like `run`, but throws for a non-zero exit code, with the command, the code and the last lines of stderr. */
export async function mustRun(argv: readonly string[], options: RunOptions = {}): Promise<RunResult> {
  const result = await run(argv, options);
  if (result.code !== 0) throw commandError(argv, result);
  return result;
}

function commandError(argv: readonly string[], result: RunResult): Error {
  const lastLines = (result.stderr.trim() || result.stdout.trim()).split('\n').slice(-STDERR_LINES_IN_ERROR);
  const how = result.killedBy ? `was killed by ${result.killedBy}` : `exited with code ${result.code}`;
  return new Error(
    [`${cut(argv.join(' '), 200)} ${how}`, ...lastLines.map((line) => `    ${line}`)].join('\n').trimEnd(),
  );
}

function track(child: ChildProcess, { onLine }: RunOptions): void {
  running.add(child);
  child.on('close', () => running.delete(child));
  for (const name of ['stdout', 'stderr'] as const) {
    const input = child[name];
    if (input && onLine) createInterface({ input }).on('line', (line) => onLine(line, name));
  }
}

/** Sends SIGTERM first, because a killed installer leaves stale locks. */
function terminate(child: ChildProcess): void {
  killGroup(child.pid, 'SIGTERM');
  const timer = setTimeout(killGroup, 2000, child.pid);
  child.on('close', () => clearTimeout(timer));
}
