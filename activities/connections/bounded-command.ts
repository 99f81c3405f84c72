import { spawn } from 'node:child_process';
import type { Readable } from 'node:stream';

export interface CommandResult {
  /** Undefined if the command was killed by a signal. */
  code: number | undefined;
  stdout: string;
  /** Only the last 8 KiB. */
  stderr: string;
  /** Why cpr killed the command: a timeout or too much output. */
  cut?: string;
}

export interface CommandLimits {
  timeoutMs: number;
  /** Timeout for the first output. If absent, there is no separate limit. */
  silentMs?: number;
  stdoutBytes: number;
  /**
   * Receives stdout as it arrives, instead of it being collected. Reading pauses while the callback runs. If it throws,
   * the command is killed.
   */
  take?: (chunk: Buffer) => Promise<void>;
  signal?: AbortSignal;
  /** Added to this process's environment. */
  env?: Record<string, string>;
}

const STDERR_BYTES = 8 * 1024;

/**
 * Runs a command with `input` on stdin. The command and its children (jump hosts are separate processes) are killed on
 * a timeout, on too much output, or when `signal` aborts. After an abort, this throws the signal's reason.
 */
export function runBounded(
  argv: readonly string[],
  input: string,
  limits: CommandLimits,
): Promise<CommandResult> {
  const [command = '', ...args] = argv;
  limits.signal?.throwIfAborted();
  return new Promise((resolve, reject) => {
    const child = spawn(command, args, {
      detached: true,
      stdio: ['pipe', 'pipe', 'pipe'],
      env: { ...process.env, ...limits.env },
    });
    let cut: string | undefined;
    const kill = (why?: string) => {
      cut ??= why;
      killGroup(child.pid);
    };
    const onAbort = () => kill();
    const timer = setTimeout(kill, limits.timeoutMs, `timed out after ${limits.timeoutMs / 1000} s`);
    const firstOutputTimeout = limits.silentMs ?? limits.timeoutMs;
    const firstOutputTimer = setTimeout(
      kill,
      firstOutputTimeout,
      `no output within ${firstOutputTimeout / 1000} s`,
    );
    const consumer = createConsumer(child.stdout, limits.take, kill);
    limits.signal?.addEventListener('abort', onAbort, { once: true });
    const stdout: Buffer[] = [];
    let outputBytes = 0;
    child.stdout.on('data', (chunk: Buffer) => {
      clearTimeout(firstOutputTimer);
      outputBytes += chunk.length;
      if (outputBytes > limits.stdoutBytes) kill(`more than ${limits.stdoutBytes} bytes of output`);
      else if (limits.take) consumer.push(chunk);
      else stdout.push(chunk);
    });
    let stderr = '';
    child.stderr.on('data', (chunk: Buffer) => {
      stderr = (stderr + chunk.toString('utf8')).slice(-STDERR_BYTES);
    });
    // If the command exits without reading its input, its exit code matters, not the broken pipe.
    child.stdin.on('error', () => {});
    child.stdin.end(input);
    const done = () => {
      clearTimeout(timer);
      clearTimeout(firstOutputTimer);
      limits.signal?.removeEventListener('abort', onAbort);
    };
    child.on('error', (error) => {
      done();
      reject(error);
    });
    child.on('close', (code) => {
      done();
      void consumer.settled().then((consumerError) => {
        if (limits.signal?.aborted) return reject(asError(limits.signal.reason));
        if (consumerError !== undefined) return reject(asError(consumerError));
        const end = { code: code ?? undefined, stdout: Buffer.concat(stdout).toString('utf8'), stderr };
        resolve(cut === undefined ? end : { ...end, cut });
      });
    });
  });
}

/** Delivers chunks in order. When a process exits, its remaining output arrives even if the stream is paused. */
function createConsumer(stdout: Readable, take: CommandLimits['take'], kill: () => void) {
  let consumerError: unknown;
  let queue = Promise.resolve();
  const consume = async (chunk: Buffer) => {
    if (consumerError !== undefined) return;
    try {
      await take?.(chunk);
      stdout.resume();
    } catch (error) {
      consumerError = error ?? new Error('refused');
      kill();
    }
  };
  return {
    push(chunk: Buffer): void {
      stdout.pause();
      queue = queue.then(() => consume(chunk));
    },
    /** Resolves after the last chunk, with the error that `take` threw, if any. */
    settled: (): Promise<unknown> => queue.then(() => consumerError),
  };
}

/** Kills a detached process and everything it started. */
export function killGroup(pid: number | undefined): void {
  if (pid === undefined) return;
  try {
    process.kill(-pid, 'SIGKILL');
  } catch {
    // Already exited.
  }
}

export function lastLine(text: string): string {
  return text.trim().split('\n').at(-1) ?? '';
}

function asError(reason: unknown): Error {
  return reason instanceof Error ? reason : new Error('aborted');
}
