import pLimit from 'p-limit';
import { isPolling, queueTypes } from '../../worker/temporal/pollers.ts';
import { clusterQueue, type ClustersByQueue, runbookQueue } from '../../workflows/messages.ts';
import { isFailure } from '../failure.ts';
import { MAX_ASKED_ONE_BY_ONE, type MissingWorkers } from '../gateway.ts';
import type { Session } from './connection/connect.ts';
import { RESPONSE_TIMEOUT_MS, withinDeadline } from './runs/messaging.ts';
import { CONCURRENT_CALLS, type QueueType, sharedQueues } from './workers.ts';

/**
 * How long a task must wait before its queue counts as stalled. An idle worker takes a task immediately, and
 * a busy one keeps polling.
 */
const STALLED_MS = RESPONSE_TIMEOUT_MS;

/**
 * Listing the shared queues starts a workflow, so the last result is reused for as long as its queues have
 * workers.
 */
const lastShared = new WeakMap<Session, ClustersByQueue>();

export async function missingWorkers(session: Session, clusters: readonly string[]): Promise<MissingWorkers> {
  const all = { workflows: true, clusters: [...clusters] };
  if (await isUnserved(session, runbookQueue, queueTypes.workflow)) return all;
  const assumed = await unservedAmong(session, clusters, lastShared.get(session) ?? {});
  if (assumed.clusters.length === 0 && (!assumed.isPartial || lastShared.has(session))) return assumed;
  try {
    const shared = await sharedQueues(session);
    lastShared.set(session, shared);
    return await unservedAmong(session, clusters, shared);
  } catch (error) {
    // Check again, because a worker that is only slow will have polled during the timeout.
    const isGone =
      isFailure(error, 'TimedOut') && (await isUnserved(session, runbookQueue, queueTypes.workflow, true));
    return isGone ? all : { workflows: false, clusters: [] };
  }
}

async function unservedAmong(
  session: Session,
  clusters: readonly string[],
  shared: ClustersByQueue,
): Promise<MissingWorkers> {
  const queues = [...Map.groupBy(clusters, (cluster) => clusterQueue(cluster, shared))];
  const isPartial = queues.length > MAX_ASKED_ONE_BY_ONE;
  const asked = isPartial ? queues.filter(([, served]) => served.length > 1) : queues;
  const unserved = await pLimit(CONCURRENT_CALLS).map(asked, async ([name, served]) =>
    (await isUnserved(session, name, queueTypes.activity)) ? served : [],
  );
  return { workflows: false, clusters: unserved.flat(), ...(isPartial && { isPartial }) };
}

/**
 * Returns whether no worker polls the queue. Temporal lists a dead poller for minutes, and a live poller can
 * be silent for a minute, so a task that stays in the queue reveals a dead worker sooner. Returns false if
 * the queue cannot be described.
 */
async function isUnserved(
  session: Session,
  name: string,
  taskQueueType: QueueType,
  hasWaited = false,
): Promise<boolean> {
  const { client, place } = session;
  const request = { namespace: place.namespace, taskQueue: { name }, taskQueueType, reportStats: true };
  const queue = await withinDeadline(session, () => client.workflowService.describeTaskQueue(request)).catch(
    () => undefined,
  );
  if (!queue) return false;
  const isStalled =
    hasWaited || Number(queue.stats?.approximateBacklogAge?.seconds ?? 0) * 1000 >= STALLED_MS;
  return !queue.pollers.some((poller) => isPolling(poller, isStalled ? STALLED_MS : undefined));
}
