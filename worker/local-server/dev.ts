import { join } from 'node:path';
import { Connection } from '@temporalio/client';
import type { Activities } from '../../activities/contract.ts';
import { cacheDirectory } from '../../lib/files.ts';
import { withLock } from '../../lib/locks.ts';
import { withoutProxyOnLoopback } from '../../lib/loopback.ts';
import { during, type Progress, silentProgress } from '../../lib/progress.ts';
import { untilAborted } from '../../lib/wait.ts';
import type { Inventory } from '../config/inventory.ts';
import type { Logger } from '../logger.ts';
import { runWorker, type WorkerProcessOptions } from '../process.ts';
import { resolveTemporalBinary } from './binary.ts';
import { devServerLockName } from './dev-lock.ts';
import { choosePorts, defaultPorts, type RequestedPorts } from './ports.ts';
import { startTemporalServer } from './server.ts';

export interface DevOptions extends Pick<WorkerProcessOptions, 'receiptDirectory' | 'dataConverter'> {
  inventory: Inventory;
  activities: Activities;
  progress: Progress;
  /** For the worker. */
  logger: Logger;
  /** The `temporal` CLI. Default: it is found, downloaded or built. */
  binary?: string;
  /** Persists runs across restarts. Default: `temporal/dev.db` in the cache. */
  dbFile?: string;
  /** `any` avoids the default ports, to which the user's own worker might connect. */
  ports?: RequestedPorts | 'any';
  /** Omits the Web UI. */
  headless?: boolean;
  /** How long running activities may continue after the signal aborts. */
  shutdownGraceMs?: number;
  /** Stops the worker, then the server. */
  signal: AbortSignal;
  /** Called once the server runs. The worker starts afterwards. */
  beforeWorker?: (address: string) => Promise<void>;
  /** Called once, when runs can be started. */
  onReady?: (dev: DevServerInfo) => void;
}

export interface DevServerInfo {
  /** `127.0.0.1:7233` */
  address: string;
  /** `http://127.0.0.1:8233` */
  uiUrl: string;
  inventory: Inventory;
}

/**
 * Runs a Temporal server and a worker for the inventory until the signal aborts. Resolves once both have stopped.
 * If either exits unexpectedly, stops the other and throws.
 */
export async function runDev(options: DevOptions): Promise<void> {
  const dbFile = options.dbFile ?? join(cacheDirectory(), 'temporal', 'dev.db');
  await withDatabaseLock(dbFile, () => serve({ ...options, dbFile }));
}

/** Like `runDev`, but only for the duration of `work`. The signal interrupts the start; after that, it is up to `work`. */
export async function withLocalServer<T>(
  { signal, ...options }: Omit<DevOptions, 'onReady' | 'ports'>,
  work: (server: DevServerInfo) => Promise<T>,
): Promise<T> {
  signal.throwIfAborted();
  const ended = new AbortController();
  const ready = Promise.withResolvers<DevServerInfo>();
  const running = runDev({ ...options, ports: 'any', signal: ended.signal, onReady: ready.resolve });
  const exited = running.then(() => {
    throw new Error('The worker exited unexpectedly.');
  });
  try {
    const server = await untilAborted(Promise.race([ready.promise, exited]), signal);
    if (!server) throw signal.reason;
    return await Promise.race([work(server), exited]);
  } finally {
    ended.abort();
    await running.catch(() => {});
  }
}

/** Connection details for use in another terminal. */
export function describeDev({ address, uiUrl, inventory }: DevServerInfo): string {
  const usual = address.endsWith(`:${defaultPorts.grpc}`) && uiUrl.endsWith(`:${defaultPorts.ui}`);
  return [
    `Temporal   ${address}`,
    `Web UI     ${uiUrl}`,
    `Inventory  ${inventory.file} (${Object.keys(inventory.clusters).join(', ')})`,
    ...(usual
      ? []
      : [`In other terminals, first run: export TEMPORAL_ADDRESS=${address} CPR_WEB_UI=${uiUrl}`]),
    'Ctrl-C stops everything; runs are saved and resume at the next start.',
  ].join('\n');
}

async function serve(options: DevOptions & { dbFile: string }): Promise<void> {
  const { inventory, progress, signal, dbFile, headless = false } = options;
  const binary = options.binary ?? (await resolveTemporalBinary({ progress, signal }));
  const ports = options.ports === 'any' ? undefined : await choosePorts(options.ports);
  const server = await during(progress, 'Starting Temporal', () =>
    startTemporalServer({ binary, dbFile, durable: true, headless, signal, ...(ports ? { ports } : {}) }),
  );
  // The signal stops only the worker, which needs the server to shut down cleanly.
  const worker = new AbortController();
  const lost = server.ended.then((how) => {
    worker.abort(new Error('the server exited'));
    throw new Error(`The Temporal server ${how}; its log is ${server.logFile}`);
  });
  const held = { what: 'the dev server', progress: silentProgress() };
  const { address, uiUrl } = server;
  const onReady = () => options.onReady?.({ address, uiUrl, inventory });
  const working = withLock(devServerLockName(address), held, async () => {
    await keepClosedRuns(address);
    await options.beforeWorker?.(address);
    await runWorker({ ...options, address, onReady, signal: AbortSignal.any([signal, worker.signal]) });
  });
  try {
    await Promise.race([working, lost]);
  } finally {
    lost.catch(() => {});
    await working.catch(() => {});
    await server.stop();
  }
}

/** Two servers would corrupt the database, so a second server fails immediately and reports the first one's PID. */
function withDatabaseLock(dbFile: string, run: () => Promise<void>): Promise<void> {
  const other = new AbortController();
  const onHeld = (pid: number) =>
    other.abort(
      new Error(
        `A dev server is already running with ${dbFile} (process ${pid}). Use that server, or stop it.`,
      ),
    );
  const options = { what: 'the dev server', progress: silentProgress(), signal: other.signal, onHeld };
  return withLock(dbFile, options, run);
}

const KEPT_DAYS = 90;

/** By default a dev server deletes closed runs after a day, including their reports and which plans were rejected. */
async function keepClosedRuns(address: string): Promise<void> {
  const connection = await Connection.connect({ address, channelArgs: withoutProxyOnLoopback(address) });
  try {
    const seconds = KEPT_DAYS * 86_400;
    await connection.workflowService.updateNamespace({
      namespace: 'default',
      config: { workflowExecutionRetentionTtl: { seconds: seconds as never } },
    });
  } finally {
    await connection.close();
  }
}
