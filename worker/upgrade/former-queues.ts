import { once } from 'node:events';
import { Client } from '@temporalio/client';
import { sleepUnlessAborted } from '../../lib/wait.ts';
import { clusterQueue } from '../../workflows/messages.ts';
import type { ClusterConfig } from '../config/inventory.ts';
import type { Logger } from '../logger.ts';
import { type RunningWorkers, startWorkers, type WorkersOptions } from '../run-worker.ts';
import { openRuns } from './replay-open-runs.ts';

/** A third of the time that a health check waits for its activity. */
const SEARCH_EVERY_MS = 20_000;
/** After this many searches, a rolling restart has normally finished, and the search slows down. */
const QUICK_SEARCHES = 30;
const SLOW_SEARCH_EVERY_MS = 300_000;

/**
 * An activity stays on the queue that it was scheduled on, even across retries. After a cluster has moved to a shared
 * queue, this also serves its `cluster/<name>` if an open run waits there. The search is repeated, because a worker with
 * the old inventory may stop later. Resolves once `signal` has aborted and these queues are no longer served.
 */
export async function serveFormerQueues(
  options: WorkersOptions & { logger: Logger },
  served: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  const { connection, namespace, inventory, logger, dataConverter = {} } = options;
  const client = new Client({ connection, namespace, dataConverter });
  const sharing = served.map((name) => inventory.clusters[name]!).filter(({ taskQueue }) => taskQueue);
  const former = new Map(sharing.map((cluster) => [clusterQueue(cluster.name), cluster]));
  const started: RunningWorkers[] = [];
  for (let searches = 1; former.size > 0 && !signal.aborted; searches++) {
    try {
      for await (const queue of awaitedQueues(client, signal)) {
        const cluster = former.get(queue);
        if (!cluster) continue;
        started.push(await startWorkers(withOwnQueue(options, cluster)));
        former.delete(queue);
        logger.info({ cluster: cluster.name }, `also serving ${queue}, where an open run has an activity`);
      }
    } catch (error) {
      if (!signal.aborted) logger.warn({ error }, 'could not search for activities on former task queues');
    }
    await sleepUnlessAborted(searches < QUICK_SEARCHES ? SEARCH_EVERY_MS : SLOW_SEARCH_EVERY_MS, signal);
  }
  if (started.length > 0 && !signal.aborted) await once(signal, 'abort');
  await Promise.allSettled(started.map((workers) => workers.stop()));
}

function withOwnQueue(options: WorkersOptions, shared: ClusterConfig): WorkersOptions {
  const { taskQueue: _, ...cluster } = shared;
  const inventory = { ...options.inventory, clusters: { [cluster.name]: cluster } };
  return { ...options, inventory, clusters: undefined, taskQueues: undefined, only: 'clusters' };
}

/** The task queue of each pending activity. */
async function* awaitedQueues(client: Client, signal: AbortSignal): AsyncIterable<string> {
  const { namespace } = client.options;
  const runs = await client.withAbortSignal(signal, () =>
    openRuns(client, performance.now() + SEARCH_EVERY_MS),
  );
  for (const execution of runs) {
    if (signal.aborted) return;
    const { pendingActivities } = await client.withAbortSignal(signal, () =>
      client.workflowService.describeWorkflowExecution({ namespace, execution }),
    );
    for (const { activityOptions } of pendingActivities) yield activityOptions?.taskQueue?.name ?? '';
  }
}
