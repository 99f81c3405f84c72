import pLimit from 'p-limit';
import { ifDefined } from '../../domain/if-defined.ts';
import { sleepUnlessAborted, untilAborted } from '../../lib/wait.ts';
import { isPolling, queueTypes } from '../../worker/temporal/pollers.ts';
import { clusterQueue, type ClustersByQueue, runbookQueue } from '../../workflows/messages.ts';
import { failure } from '../failure.ts';
import type { RunningWorker, TaskQueue } from '../gateway.ts';
import { describeTarget } from '../render/temporal-target.ts';
import { cancelled } from '../terminal/interruptible.ts';
import type { Session } from './connection/connect.ts';
import { grpcCodes, isGrpcCode, translate, translated } from './connection/errors.ts';
import { RESPONSE_TIMEOUT_MS, startAndWait, withinDeadline } from './runs/messaging.ts';

export type QueueType = (typeof queueTypes)[keyof typeof queueTypes];

/** How long to wait for a newly started worker, which the server does not list immediately. */
interface WorkerWait {
  forMs: number;
  everyMs: number;
}

export const CONCURRENT_CALLS = 16;

export const workerWait: WorkerWait = { forMs: 5000, everyMs: 250 };

/**
 * How long the list of shared queues is cached. The cache avoids a request for each cluster, and expires so
 * that `cpr serve` notices a changed inventory.
 */
const VALID_MS = 30_000;

const answers = new WeakMap<Session, { at: number; queues: Promise<ClustersByQueue> }>();

/** Throws `NoWorker` unless workers poll both of the cluster's task queues. Otherwise a run would start and hang. */
export async function requireWorkers(
  session: Session,
  cluster: string,
  { forMs, everyMs }: WorkerWait,
  signal?: AbortSignal,
): Promise<void> {
  const until = performance.now() + forMs;
  for (;;) {
    const asking = unservedQueues(session, cluster);
    const missing = await (signal ? untilAborted(asking, signal) : asking);
    if (!missing) throw cancelled();
    if (missing.length === 0) return;
    if (performance.now() >= until) throw noWorker(session, cluster, missing);
    await sleepUnlessAborted(everyMs, signal);
    if (signal?.aborted) throw cancelled();
  }
}

/** A queue whose pollers cannot be listed counts as served. */
async function unservedQueues(session: Session, cluster: string): Promise<string[]> {
  const [forRuns, { name, workers }] = await Promise.all([listWorkers(session), queueOf(session, cluster)]);
  return [...(forRuns?.length === 0 ? [runbookQueue] : []), ...(workers?.length === 0 ? [name] : [])];
}

/** Lists the workers that run workflows. */
export function listWorkers(session: Session): Promise<RunningWorker[] | undefined> {
  return pollersOf(session, runbookQueue, queueTypes.workflow);
}

/**
 * The task queue of a cluster's activities. Looks for a shared queue only if no worker polls the cluster's
 * own queue.
 */
export async function queueOf(session: Session, cluster: string): Promise<TaskQueue> {
  const own = await describeQueue(session, clusterQueue(cluster), [cluster]);
  if (own.workers?.length !== 0 || (await listWorkers(session))?.length === 0) return own;
  const name = clusterQueue(cluster, await sharedQueues(session));
  return name === own.name ? own : describeQueue(session, name, [cluster]);
}

/** The queues of many clusters, each described once. */
export async function queuesOf(session: Session, clusters: readonly string[]): Promise<TaskQueue[]> {
  // Workers of earlier releases cannot list the shared queues, so a small fleet tries each cluster's own
  // queue first.
  if (clusters.length <= CONCURRENT_CALLS) {
    const own = await Promise.all(clusters.map((one) => describeQueue(session, clusterQueue(one), [one])));
    if (own.every(({ workers }) => workers?.length !== 0)) return own;
  }
  // Ignore a failure here, because the checks of each cluster report its cause.
  const shared =
    (await listWorkers(session))?.length === 0 ? {} : await sharedQueues(session).catch(() => ({}));
  const byQueue = Map.groupBy(clusters, (cluster) => clusterQueue(cluster, shared));
  return pLimit(CONCURRENT_CALLS).map(byQueue, ([name, served]) => describeQueue(session, name, served));
}

async function describeQueue(session: Session, name: string, clusters: string[]): Promise<TaskQueue> {
  return { name, clusters, workers: await pollersOf(session, name, queueTypes.activity) };
}

function parseWorkerIdentity(identity: string): RunningWorker {
  const [, name, version] = /^cpr-worker\/([^/]+\/\d+)(?:\/(.+))?$/.exec(identity) ?? [];
  return { name: name ?? identity, ...ifDefined({ version }) };
}

function noWorker({ place }: Session, cluster: string, missing: string[]): Error {
  return failure('NoWorker', {
    what: `No worker is polling task queue ${missing.join(' and ')}.`,
    where: describeTarget(place),
    next: missing.includes(runbookQueue)
      ? 'Run `cpr worker` to start one, or `cpr dev` to start one with its own Temporal server.'
      : `A worker is running, but not for ${cluster}. Start one with a clusters.yaml that lists ${cluster}.`,
  });
}

/** The running workers; undefined if the user may not list them. */
async function pollersOf(
  session: Session,
  queue: string,
  taskQueueType: QueueType,
): Promise<RunningWorker[] | undefined> {
  const { client, place } = session;
  try {
    const request = { namespace: place.namespace, taskQueue: { name: queue }, taskQueueType };
    const { pollers } = await withinDeadline(session, () =>
      client.workflowService.describeTaskQueue(request),
    );
    const running = (pollers ?? []).filter((poller) => isPolling(poller));
    return [...new Set(running.map(({ identity }) => identity ?? ''))].toSorted().map(parseWorkerIdentity);
  } catch (error) {
    // Some users can start runs but not describe task queues.
    if (isGrpcCode(error, grpcCodes.permissionDenied)) return undefined;
    throw translate(error, { place, cluster: '', doing: `describe task queue ${queue}` });
  }
}

/** Asks a worker which clusters share a task queue. Its inventory decides that, not this machine's. */
export function sharedQueues(session: Session): Promise<ClustersByQueue> {
  const last = answers.get(session);
  if (last && performance.now() - last.at < VALID_MS) return last.queues;
  const queues = ask(session);
  answers.set(session, { at: performance.now(), queues });
  queues.catch(() => answers.delete(session));
  return queues;
}

function ask(session: Session): Promise<ClustersByQueue> {
  const start = {
    workflowId: `shared-queues/${crypto.randomUUID().slice(0, 8)}`,
    workflowExecutionTimeout: RESPONSE_TIMEOUT_MS + 2000,
    staticSummary: 'List the shared task queues (read-only)',
  };
  const timedOut = {
    what: "No worker reported the cluster's task queue in time.",
    next: 'Run `cpr doctor`. The worker may have just stopped, or be an older version that does not serve this cluster.',
  };
  return translated({ place: session.place, cluster: '', doing: 'list the shared task queues' }, () =>
    startAndWait(session, 'SharedQueues', start, { timeoutMs: RESPONSE_TIMEOUT_MS }, timedOut),
  );
}
