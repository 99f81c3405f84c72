import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import { join } from 'node:path';

export interface Child {
  pid: number;
  hasEnded(): boolean;
  /** Resolves when the process has exited. */
  kill(signal: 'SIGKILL' | 'SIGTERM' | 'SIGINT'): Promise<void>;
}

export interface ChildOptions {
  log: string;
  env?: NodeJS.ProcessEnv;
  /** Run as another user; requires root. */
  user?: { uid: number; gid: number } | undefined;
}

/** Starts a process that exits with this one, even if this one is killed. */
export function startChild(argv: readonly string[], { log, env = {}, user }: ChildOptions): Child {
  const out = openSync(log, 'a');
  const watched = join(import.meta.dirname, '../../../worker/local-server/while-starter-lives.sh');
  const child: ChildProcess = spawn('sh', [watched, ...argv], {
    stdio: ['pipe', out, out],
    env: { ...process.env, ...env },
    ...user,
  });
  closeSync(out);
  const ended = once(child, 'exit');
  // Stops the watcher.
  void ended.then(() => child.stdin?.destroy());
  child.stdin?.on('error', () => {});
  return {
    pid: child.pid ?? 0,
    hasEnded: () => child.exitCode !== null || child.signalCode !== null,
    async kill(signal) {
      child.kill(signal);
      await ended;
    },
  };
}
