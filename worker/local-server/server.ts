import { type ChildProcess, spawn } from 'node:child_process';
import { mkdir, open, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { searchAttributeNames } from '../../domain/search-attributes.ts';
import { isAlive } from '../../lib/process.ts';
import { poll } from '../../lib/wait.ts';
import { untilHealthy } from './health.ts';
import { freePorts, isFree, loopback } from './ports.ts';

const startTimeoutMs = 30_000;
/** A server that has just started can take five seconds to stop. */
const stopTimeoutMs = 15_000;
/** Another process may take a free port before the server does. */
const attempts = 3;

export interface TemporalServerOptions {
  /** The `temporal` command, from `resolveTemporalBinary`. */
  binary: string;
  /** The database that stores the runs. The server's log has the same path with `.log` appended. */
  dbFile: string;
  /** Must be free. Default: any free ports. */
  ports?: { grpc: number; ui: number };
  /** False only for tests: twice as fast, but a power failure may lose runs. */
  durable: boolean;
  /** Omits the Web UI. */
  headless?: boolean;
  /** Additional dynamic configuration, as `name=value`. */
  settings?: readonly string[];
  /** Aborts only the startup. After that, call `stop()` once the server's clients have finished. */
  signal?: AbortSignal | undefined;
}

export interface TemporalServer {
  /** `127.0.0.1:7233` */
  address: string;
  /** `http://127.0.0.1:8233`; empty without a Web UI. */
  uiUrl: string;
  pid: number;
  logFile: string;
  /** Resolves with a description of the exit once the server has exited. */
  ended: Promise<string>;
  /** Idempotent. */
  stop(): Promise<void>;
}

/**
 * Starts a Temporal dev server and its Web UI on loopback, and returns once it is ready. The server stops with `stop()`
 * or when this process dies. Errors include the conflicting port or the last lines of the log.
 */
export async function startTemporalServer(options: TemporalServerOptions): Promise<TemporalServer> {
  await mkdir(dirname(options.dbFile), { recursive: true });
  await waitForPreviousServer(options);
  if (options.ports !== undefined) await requireFree(options.ports);
  for (let attempt = 1; ; attempt++) {
    const [grpc = 0, ui = 0] = options.ports ? [options.ports.grpc, options.ports.ui] : await freePorts(2);
    const server = await launch(options, { grpc, ui });
    try {
      await waitUntilReady(server, options.signal);
      return server;
    } catch (error) {
      await server.stop();
      options.signal?.throwIfAborted();
      const again = options.ports === undefined && attempt < attempts;
      if (!again || !(await portWasTaken(server.logFile))) throw error;
    }
  }
}

/**
 * Waits for the server of a killed process, which uses the database for up to five more seconds. If the PID is still
 * alive after that, another process has reused it.
 */
async function waitForPreviousServer({ dbFile, signal }: TemporalServerOptions): Promise<void> {
  const pid = Number(await readFile(`${dbFile}.pid`, 'utf8').catch(() => ''));
  if (pid > 0) await poll(() => !isAlive(pid), { everyMs: 100, timeoutMs: 7000, signal });
}

async function waitUntilReady(server: TemporalServer, signal: AbortSignal | undefined): Promise<void> {
  const decided = new AbortController();
  const ended = server.ended.then(async (how) => {
    if (!decided.signal.aborted) throw new Error(await startFailure(server.logFile, how));
  });
  try {
    const given = AbortSignal.any([decided.signal, ...(signal ? [signal] : [])]);
    await Promise.race([untilHealthy(server, startTimeoutMs, given), ended]);
  } finally {
    decided.abort();
  }
}

async function launch(
  options: TemporalServerOptions,
  ports: { grpc: number; ui: number },
): Promise<TemporalServer> {
  options.signal?.throwIfAborted();
  const logFile = `${options.dbFile}.log`;
  const log = await open(logFile, 'w');
  // Detached, so that Ctrl-C in the terminal does not stop the server before the worker, which still needs it.
  const child = spawn(
    'sh',
    [join(import.meta.dirname, 'while-starter-lives.sh'), ...command(options, ports)],
    {
      stdio: ['pipe', log.fd, log.fd],
      detached: true,
    },
  );
  // Listen before the next await, or an immediate exit is missed.
  const ended = exitOf(child);
  await log.close();
  const pid = child.pid ?? 0;
  const stop = () => end(child, ended, options.durable);
  // This process may exit without calling `stop()`. The server then exits too.
  child.unref();
  const address = `${loopback}:${ports.grpc}`;
  const uiUrl = options.headless ? '' : `http://${loopback}:${ports.ui}`;
  if (options.durable) await writeFile(`${options.dbFile}.pid`, String(pid));
  return { address, uiUrl, pid, logFile, ended, stop };
}

function command(options: TemporalServerOptions, ports: { grpc: number; ui: number }): string[] {
  const settings = [
    'frontend.enableServerVersionCheck=false',
    'system.forceSearchAttributesCacheRefreshOnRead=true',
    // The worker refuses activities outside a workflow, so the server need not accept them.
    'activity.enableStandalone=false',
    // Use the legacy scheduler: the new scheduler needs a table that exists only in new databases.
    'history.enableCHASMSchedulerCreation=false',
    'history.enableCHASMSchedulerRouting=false',
    'history.enableCHASMSchedulerSentinels=false',
    ...(options.settings ?? []),
  ];
  const pragmas = options.durable ? [] : ['journal_mode=WAL', 'synchronous=OFF'];
  const flags = {
    '--log-level': ['warn'],
    '--ip': [loopback],
    '--port': [String(ports.grpc)],
    '--ui-port': [String(ports.ui)],
    '--db-filename': [options.dbFile],
    '--search-attribute': searchAttributeNames.map((name) => `${name}=Keyword`),
    '--dynamic-config-value': settings,
    '--sqlite-pragma': pragmas,
  };
  const args = Object.entries(flags).flatMap(([flag, values]) => values.flatMap((value) => [flag, value]));
  return [options.binary, 'server', 'start-dev', ...args, ...(options.headless ? ['--headless'] : [])];
}

function exitOf(child: ChildProcess): Promise<string> {
  return new Promise((resolve) => {
    child.once('error', (error) => resolve(`cannot be started: ${error.message}`));
    child.once('exit', (code, killedBy) => {
      // Stops the watcher in while-starter-lives.sh.
      child.stdin?.destroy();
      resolve(killedBy ? `was killed by ${killedBy}` : `exited with code ${code}`);
    });
    child.stdin?.on('error', () => {});
  });
}

/** A graceful stop takes 2.3 s and saves nothing that is not already in the database, so tests skip it. */
async function end(child: ChildProcess, ended: Promise<string>, gracefully: boolean): Promise<void> {
  child.ref();
  if (gracefully) {
    child.kill('SIGTERM');
    await Promise.race([ended, sleep(stopTimeoutMs, undefined, { ref: false })]);
  }
  child.kill('SIGKILL');
  await ended;
}

async function requireFree({ grpc, ui }: { grpc: number; ui: number }): Promise<void> {
  for (const [what, port] of [
    ['server', grpc],
    ['Web UI', ui],
  ] as const) {
    if (await isFree(port)) continue;
    throw new Error(
      `Port ${port} on ${loopback}, needed for the Temporal ${what}, is in use. Stop the process that listens on it, or choose another port.`,
    );
  }
}

const lastLines = 5;

/**
 * True if the server exited because a port was in use. Searches the whole log, because the server (1.29) then crashes
 * and appends a 200-line stack trace.
 */
async function portWasTaken(logFile: string): Promise<boolean> {
  return (await linesOf(logFile)).some((line) => line.includes('address already in use'));
}

/** Why a server did not start: the first error in its log, and the last lines. */
async function startFailure(logFile: string, how: string): Promise<string> {
  const lines = await linesOf(logFile);
  const firstError = lines.find((line) => /level=ERROR|^(Error|panic):/.test(line));
  const tail = lines.slice(-lastLines);
  const shown = firstError === undefined || tail.includes(firstError) ? tail : [firstError, '…', ...tail];
  return [`The Temporal server ${how} before it was ready; its log ${logFile} ends with:`, ...shown].join(
    '\n    ',
  );
}

async function linesOf(logFile: string): Promise<string[]> {
  const log = await readFile(logFile, 'utf8').catch(() => '');
  return log.trim().split('\n');
}
