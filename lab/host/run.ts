import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';

export interface RunOptions {
  /** Written to the command's standard input, which is closed otherwise. */
  input?: string | Uint8Array;
  /** Timeout after which the command and its child processes are killed. */
  timeoutMs?: number;
  signal?: AbortSignal | undefined;
  cwd?: string;
  /** Added to this process's environment. */
  env?: NodeJS.ProcessEnv;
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
const running = new Set<number>();
process.on('exit', () => running.forEach((pid) => killGroup(pid, 'SIGKILL')));

/**
 * Runs a command to completion. Does not throw on a non-zero exit code. Throws if the command cannot be started or
 * times out, or with the abort reason if `signal` aborts, once the whole process group has exited.
 */
export async function run(argv: readonly string[], options: RunOptions = {}): Promise<RunResult> {
  const [command, ...args] = options.dieWithParent ? withParentDeathSignal(argv) : argv;
  if (command === undefined) throw new Error('run: no command given');
  options.signal?.throwIfAborted();
  const child = spawn(command, args, {
    cwd: options.cwd,
    env: { ...process.env, ...options.env },
    // Use a separate process group, so that child processes are killed too.
    detached: true,
    stdio: [options.input === undefined ? 'ignore' : 'pipe', 'pipe', 'pipe'],
  });
  const stopping = stopper(child, options);
  try {
    return await finished(child, argv, options, stopping.reason);
  } finally {
    stopping.stop();
  }
}

/** Like `run`, but throws for a non-zero exit code, with the command, the code and the last lines of stderr. */
export async function mustRun(argv: readonly string[], options: RunOptions = {}): Promise<RunResult> {
  const result = await run(argv, options);
  if (result.code !== 0) throw commandError(argv, result);
  return result;
}

function withParentDeathSignal(argv: readonly string[]): readonly string[] {
  return existsSync(SETPRIV) ? [SETPRIV, '--pdeathsig', 'KILL', '--', ...argv] : argv;
}

function commandError(argv: readonly string[], result: RunResult): Error {
  const lastLines = (result.stderr.trim() || result.stdout.trim()).split('\n').slice(-STDERR_LINES_IN_ERROR);
  const how = result.killedBy ? `was killed by ${result.killedBy}` : `exited with code ${result.code}`;
  return new Error(
    [`${shorten(argv.join(' '))} ${how}`, ...lastLines.map((line) => `    ${line}`)].join('\n').trimEnd(),
  );
}

function shorten(text: string): string {
  return text.length <= 200 ? text : `${text.slice(0, 199)}…`;
}

/** Stops the process group on abort or timeout. Sends SIGTERM first, because a killed installer leaves stale locks. */
function stopper(
  child: ChildProcess,
  options: RunOptions,
): { reason: () => Error | undefined; stop: () => void } {
  let reason: Error | undefined;
  const timers: NodeJS.Timeout[] = [];
  const stop = (why: Error) => {
    reason ??= why;
    if (child.pid === undefined) return;
    const pid = child.pid;
    killGroup(pid, 'SIGTERM');
    timers.push(setTimeout(() => killGroup(pid, 'SIGKILL'), 2000));
  };
  const onAbort = () => stop(asError(options.signal?.reason));
  options.signal?.addEventListener('abort', onAbort, { once: true });
  if (options.timeoutMs !== undefined) {
    const seconds = options.timeoutMs / 1000;
    const why = new Error(`${shorten(child.spawnargs.join(' '))} timed out after ${seconds} s`);
    timers.push(setTimeout(() => stop(why), options.timeoutMs));
  }
  return {
    reason: () => reason,
    stop: () => {
      timers.forEach(clearTimeout);
      options.signal?.removeEventListener('abort', onAbort);
    },
  };
}

function finished(
  child: ChildProcess,
  argv: readonly string[],
  options: RunOptions,
  stoppedBy: () => Error | undefined,
): Promise<RunResult> {
  return new Promise((resolve, reject) => {
    const { pid } = child;
    if (pid !== undefined) running.add(pid);
    const stdout = collect(child.stdout, 'stdout', options.onLine);
    const stderr = collect(child.stderr, 'stderr', options.onLine);
    child.on('error', (error: NodeJS.ErrnoException) => {
      const why =
        error.code === 'ENOENT' && !options.cwd ? 'is not installed' : `cannot be started: ${error.message}`;
      reject(new Error(`${argv[0]} ${why}`, { cause: error }));
    });
    child.on('close', (code, killedBy) => {
      if (pid !== undefined) running.delete(pid);
      const reason = stoppedBy();
      if (reason) return reject(reason);
      const result = { code: code ?? -1, stdout: stdout(), stderr: stderr() };
      resolve(killedBy ? { ...result, killedBy } : result);
    });
    // A command may exit without reading its input. Report its exit code, not the broken pipe.
    child.stdin?.on('error', () => {});
    child.stdin?.end(options.input);
  });
}

function collect(
  stream: Readable | null,
  name: 'stdout' | 'stderr',
  onLine: RunOptions['onLine'],
): () => string {
  const chunks: Buffer[] = [];
  stream?.on('data', (chunk: Buffer) => chunks.push(chunk));
  if (stream && onLine) createInterface({ input: stream }).on('line', (line) => onLine(line, name));
  return () => Buffer.concat(chunks).toString('utf8');
}

function killGroup(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(-pid, signal);
  } catch {
    // The group has already exited.
  }
}

function asError(reason: unknown): Error {
  return reason instanceof Error ? reason : new Error('aborted');
}
