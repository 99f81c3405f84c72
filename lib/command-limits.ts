import { StringDecoder } from 'node:string_decoder';

export interface CommandResult {
  /** Undefined if the command was killed by a signal. */
  code: number | undefined;
  stdout: string;
  stderr: string;
  /** Why cpr killed the command: a timeout or too much output. */
  cut?: string;
}

export interface Limits {
  timeoutMs?: number | undefined;
  /** With this, `timeoutMs` starts again whenever the command prints, until it has run this long. */
  maxMs?: number | undefined;
  stdoutBytes?: number;
  /** Only this many characters at the end of stderr are kept. */
  stderrLength?: number;
  signal?: AbortSignal | undefined;
}

/** Enforces the limits of a running command, until it is disposed of. */
interface LimitWatcher extends Disposable {
  /** Counts a chunk of stdout. Returns false if it exceeds the limit and must be dropped. */
  admit(chunk: Buffer): boolean;
  addStderr(chunk: Buffer): void;
  stderr(): string;
}

/** Calls `stop` with the limit that was exceeded, or without an argument when `signal` aborts. */
export function watchLimits(limits: Limits, stop: (cut?: string) => void): LimitWatcher {
  const { stdoutBytes = Infinity, stderrLength = Infinity, signal } = limits;
  const stopAfter = (ms: number | undefined, why: string) =>
    ms === undefined ? undefined : setTimeout(stop, ms, `${why} ${ms / 1000} s`);
  const timer = stopAfter(limits.maxMs ?? limits.timeoutMs, 'timed out after');
  const awaitProgress = () =>
    limits.maxMs === undefined ? undefined : stopAfter(limits.timeoutMs, 'no progress for');
  let silence = awaitProgress();
  const onAbort = () => stop();
  signal?.addEventListener('abort', onAbort, { once: true });
  const decoder = new StringDecoder();
  let stderr = '';
  let bytes = 0;
  return {
    admit(chunk) {
      clearTimeout(silence);
      silence = awaitProgress();
      bytes += chunk.length;
      if (bytes > stdoutBytes) stop(`more than ${stdoutBytes} bytes of output`);
      return bytes <= stdoutBytes;
    },
    addStderr(chunk) {
      stderr = (stderr + decoder.write(chunk)).slice(-stderrLength);
    },
    stderr: () => stderr,
    [Symbol.dispose]() {
      clearTimeout(timer);
      clearTimeout(silence);
      signal?.removeEventListener('abort', onAbort);
    },
  };
}
