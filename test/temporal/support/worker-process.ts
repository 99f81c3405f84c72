import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';

/** A worker in a process of its own, which a test can kill. */
export interface WorkerProcess {
  pid: number;
  /** Resolves with the exit code, or null if the process was killed by a signal. */
  ended: Promise<number | null>;
  /** Every line it has logged so far, parsed. */
  lines: LogLine[];
  /** Resolves with the first matching line, past or future. Rejects if the process exits first. */
  untilLogged(matches: (line: LogLine) => boolean): Promise<LogLine>;
  /** Sends SIGKILL and waits for the process to exit. */
  kill(): Promise<void>;
  /** SIGTERM; resolves with the exit code. */
  stop(): Promise<number | null>;
}

export interface LogLine {
  level?: string;
  msg?: string;
  [key: string]: unknown;
}

export interface SpawnWorkerOptions {
  /** A `.ts` file. Defaults to the real worker. */
  entry?: string;
  args?: string[];
  nodeFlags?: string[];
  env?: NodeJS.ProcessEnv;
}

const productEntry = new URL('../../../worker/main.ts', import.meta.url).pathname;

/** Starts a worker and waits until it logs "worker ready". If it exits early, the error includes its stderr. */
export async function spawnWorker(options: SpawnWorkerOptions): Promise<WorkerProcess> {
  const worker = launch(options);
  await worker.untilLogged(({ msg }) => msg === 'worker ready');
  return worker;
}

/** Starts a worker without waiting, for tests of startup failures. */
export function launch({
  entry = productEntry,
  args = [],
  nodeFlags = [],
  env = {},
}: SpawnWorkerOptions): WorkerProcess {
  const child = spawn(process.execPath, [...nodeFlags, entry, ...args], {
    env: { ...process.env, ...env },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const ended = once(child, 'close').then(([code]) => code as number | null);
  const lines: LogLine[] = [];
  const listeners = new Set<(line: LogLine) => void>();
  createInterface({ input: child.stdout }).on('line', (text) => {
    const line = parse(text);
    lines.push(line);
    for (const listener of listeners) listener(line);
  });
  const stderr = collect(child);
  return {
    pid: child.pid ?? 0,
    lines,
    ended,
    untilLogged(matches) {
      const past = lines.find(matches);
      if (past !== undefined) return Promise.resolve(past);
      return new Promise((resolve, reject) => {
        listeners.add((line) => {
          if (matches(line)) resolve(line);
        });
        void ended.then((code) => {
          const logged = lines.map((line) => JSON.stringify(line)).join('\n');
          reject(new Error(`the worker exited with code ${code}:\n${logged}\n${stderr()}`));
        });
      });
    },
    async kill() {
      child.kill('SIGKILL');
      await ended;
    },
    stop() {
      child.kill('SIGTERM');
      return ended;
    },
  };
}

function parse(text: string): LogLine {
  try {
    return JSON.parse(text) as LogLine;
  } catch {
    return { msg: text };
  }
}

function collect(child: ChildProcess): () => string {
  const chunks: Buffer[] = [];
  child.stderr?.on('data', (chunk: Buffer) => chunks.push(chunk));
  return () => Buffer.concat(chunks).toString('utf8');
}
