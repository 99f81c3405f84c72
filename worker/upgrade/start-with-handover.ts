import { hostname } from 'node:os';
import { Client } from '@temporalio/client';
import { isAlive } from '../../lib/process.ts';
import { sleepUnlessAborted } from '../../lib/wait.ts';
import { runbookQueue } from '../../workflows/messages.ts';
import type { Logger } from '../logger.ts';
import { type RunningWorkers, startWorkers, type WorkersOptions } from '../run-worker.ts';
import { isPolling, POLLER_TIMEOUT_MS, queueTypes } from '../temporal/pollers.ts';
import { workflowsHash } from '../version.ts';
import { type OpenRun, replayOpenRuns } from './replay-open-runs.ts';

interface HandoverTimings {
  checkIntervalMs: number;
  /** A worker that has not polled for this long is considered gone. */
  pollerTimeoutMs: number;
  /** A backlog this old means that no worker is taking tasks, even if the server still lists pollers. */
  maxBacklogAgeMs: number;
}

const defaultTimings: HandoverTimings = {
  checkIntervalMs: 2_000,
  pollerTimeoutMs: POLLER_TIMEOUT_MS,
  maxBacklogAgeMs: 10_000,
};

interface HandoverContext {
  client: Client;
  options: WorkersOptions & { logger: Logger };
  /** The version suffix shared by workers with the same workflow code. */
  codeId: string;
  timings: HandoverTimings;
}

/**
 * Like `startWorkers`, but serves only the cluster queues while workers with different workflow code serve the runs.
 * Otherwise both versions would take tasks of the same run. The older version may fail to replay what the newer one
 * wrote, and the server backs off after each failed task, for up to ten minutes.
 */
export async function startWithHandover(
  options: WorkersOptions & { logger: Logger },
  timings = defaultTimings,
): Promise<RunningWorkers> {
  const { connection, namespace, bundle, logger, dataConverter = {} } = options;
  const client = new Client({ connection, namespace, dataConverter });
  const context = { client, options, codeId: `+${workflowsHash(bundle)}`, timings };
  const others = await otherWorkers(context).catch(() => []);
  const stuck = await stuckRuns(context);
  if (others.length === 0) {
    if (stuck.length > 0) logger.warn(stalledRunsWarning(stuck));
    return startWorkers(options);
  }
  logger.warn(otherVersionWarning(stuck, others));
  const clusters = await startWorkers({ ...options, only: 'clusters' });
  const stopping = new AbortController();
  const runs = awaitHandover(context, stopping.signal).then(async (comes) => {
    if (!comes) return undefined;
    const left = await stuckRuns(context);
    if (stopping.signal.aborted) return undefined;
    if (left.length > 0) logger.warn(stalledRunsWarning(left));
    const workers = await startWorkers({ ...options, only: 'runbooks' });
    logger.info({ queues: workers.queues }, 'worker now also serves runs');
    return workers;
  });
  const stop = async () => {
    stopping.abort();
    await Promise.all([clusters.stop(), runs.then((workers) => workers?.stop())]);
  };
  const finished = Promise.all([clusters.finished, runs.then((workers) => workers?.finished)]).then(() => {});
  // If either group of workers fails, stop both: one is useless without the other.
  finished.catch(() => void stop().catch(() => {}));
  return { ...clusters, finished, stop };
}

/** Returns true once no other version serves the runs, or false if `signal` aborts first. */
async function awaitHandover(context: HandoverContext, signal: AbortSignal): Promise<boolean> {
  for (;;) {
    await sleepUnlessAborted(context.timings.checkIntervalMs, signal);
    if (signal.aborted) return false;
    // Do not take over while Temporal is unresponsive.
    const others = await otherWorkers(context).catch(() => undefined);
    if (others?.length === 0) return true;
  }
}

async function stuckRuns({ client, options, codeId }: HandoverContext): Promise<OpenRun[]> {
  const { bundle, logger } = options;
  try {
    const { stuck, unknown } = await replayOpenRuns(client, bundle, codeId);
    for (const sentence of unknown)
      logger.warn(`Could not determine whether this worker can continue ${sentence}`);
    return stuck;
  } catch (error) {
    logger.warn(
      `Could not determine whether this worker can continue the open runs: ${(error as Error).message}`,
    );
    return [];
  }
}

/** Returns the identities of workers that serve the runs with different workflow code. */
async function otherWorkers({ client, options, codeId, timings }: HandoverContext): Promise<string[]> {
  const { pollers, stats } = await client.workflowService.describeTaskQueue({
    namespace: options.namespace,
    taskQueue: { name: runbookQueue },
    taskQueueType: queueTypes.workflow,
    reportStats: true,
  });
  if (Number(stats?.approximateBacklogAge?.seconds ?? 0) * 1000 >= timings.maxBacklogAgeMs) return [];
  return (pollers ?? [])
    .filter((poller) => isPolling(poller, timings.pollerTimeoutMs))
    .filter(({ workerVersionCapabilities: version }) => !version?.buildId?.endsWith(codeId))
    .map(({ identity }) => identity || 'an unnamed worker')
    .filter((identity) => !wasOnThisHost(identity));
}

/** Whether the identity belongs to a cpr worker on this host that has exited, as in a typical upgrade. */
function wasOnThisHost(identity: string): boolean {
  const [, host, pid] = /^cpr-worker\/([^/]+)\/(\d+)/.exec(identity) ?? [];
  if (host !== hostname()) return false;
  // A restarted container reuses the PID.
  return Number(pid) === process.pid || !isAlive(Number(pid));
}

function otherVersionWarning(stuck: readonly OpenRun[], others: readonly string[]): string {
  const turn = `Workers of another version are serving the runs: ${others.join(', ')}. This worker serves only its clusters and takes over the runs once those workers stop.`;
  return stuck.length === 0
    ? turn
    : `${turn} Before you stop them, let these runs finish: ${listIncompatibleRuns(stuck)}`;
}

function stalledRunsWarning(stuck: readonly OpenRun[]): string {
  return `These runs are stalled until a worker of the version that started them is available: ${listIncompatibleRuns(stuck)} See \`cpr explain upgrade\`.`;
}

function listIncompatibleRuns(stuck: readonly OpenRun[]): string {
  return `${stuck.map(({ workflowId }) => workflowId).join(', ')}. This version cannot continue them.`;
}
