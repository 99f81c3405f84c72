import type { ChildProcess } from 'node:child_process';
import { existsSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { cut } from '../../domain/text.ts';
import { killGroup, type ProcessOptions, runProcess } from '../../lib/process.ts';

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
