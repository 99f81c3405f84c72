import { sleepUnlessAborted } from '../../lib/wait.ts';
import { isPolling, queueTypes } from '../../worker/temporal/pollers.ts';
import { clusterQueue, runbookQueue } from '../../workflows/messages.ts';
import { failure } from '../failure.ts';
import type { RunningWorker } from '../gateway.ts';
import { describeTarget } from '../render/temporal-target.ts';
import { cancelled } from '../terminal/interruptible.ts';
import type { Session } from './connect.ts';
import { grpcCodes, isGrpcCode, translate } from './errors.ts';
import { withinDeadline } from './messaging.ts';

type QueueType = (typeof queueTypes)[keyof typeof queueTypes];

/** How long to wait for a newly started worker, which the server does not list immediately. */
interface WorkerWait {
  forMs: number;
  everyMs: number;
}

export const workerWait: WorkerWait = { forMs: 5000, everyMs: 250 };

/** Throws `NoWorker` unless workers poll both of the cluster's task queues. Otherwise a run would start and hang. */
export async function requireWorkers(
  session: Session,
  cluster: string,
  { forMs, everyMs }: WorkerWait,
  signal?: AbortSignal,
): Promise<void> {
  const until = performance.now() + forMs;
  for (;;) {
    const missing = await unservedQueues(session, cluster);
    if (missing.length === 0) return;
    if (performance.now() >= until) throw noWorker(session, cluster, missing);
    await sleepUnlessAborted(everyMs, signal);
    if (signal?.aborted) throw cancelled();
  }
}

/** A queue whose pollers cannot be listed counts as served. */
async function unservedQueues(session: Session, cluster: string): Promise<string[]> {
  const workers = await Promise.all([listWorkers(session), listWorkers(session, cluster)]);
  return [runbookQueue, clusterQueue(cluster)].filter((_, index) => workers[index]?.length === 0);
}

/** Lists the workers that run workflows or, given a cluster, the workers that serve it. */
export async function listWorkers(session: Session, cluster?: string): Promise<RunningWorker[] | undefined> {
  const pollers = await (cluster === undefined
    ? pollersOf(session, runbookQueue, queueTypes.workflow)
    : pollersOf(session, clusterQueue(cluster), queueTypes.activity));
  return pollers && [...new Set(pollers)].toSorted().map(parseWorkerIdentity);
}

function parseWorkerIdentity(identity: string): RunningWorker {
  const [, name, version] = /^cpr-worker\/([^/]+\/\d+)(?:\/(.+))?$/.exec(identity) ?? [];
  return { name: name ?? identity, ...(version === undefined ? {} : { version }) };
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

/** The identities of running workers; undefined if the user may not list them. */
async function pollersOf(
  session: Session,
  queue: string,
  taskQueueType: QueueType,
): Promise<string[] | undefined> {
  const { client, place } = session;
  try {
    const request = { namespace: place.namespace, taskQueue: { name: queue }, taskQueueType };
    const { pollers } = await withinDeadline(session, () =>
      client.workflowService.describeTaskQueue(request),
    );
    const running = (pollers ?? []).filter((poller) => isPolling(poller));
    return running.map(({ identity }) => identity ?? '');
  } catch (error) {
    // Some users can start runs but not describe task queues.
    if (isGrpcCode(error, grpcCodes.permissionDenied)) return undefined;
    throw translate(error, { place, cluster: queue, doing: `describe task queue ${queue}` });
  }
}
