import type { NativeConnection } from '@temporalio/worker';
import { isPolling, ownIdentity, queueTypes } from '../temporal/pollers.ts';

/** The worker state that the metrics endpoint needs. */
export interface ServingWorker {
  connection: NativeConnection;
  address: string;
  namespace: string;
  version: string;
  queues: readonly string[];
  clusters: readonly string[];
  /** Aborted when the worker is stopping. */
  signal: AbortSignal;
}

const RESPONSE_TIMEOUT_MS = 3000;
const grpcPermissionDenied = 7;

/**
 * Returns why the worker is not ready, or undefined if it is. Asks Temporal whether this worker is polling. One queue
 * is enough because all share a connection. It need not be the runbook queue, which is left to workers of another
 * version until they stop.
 */
export async function whyNotReady(worker: ServingWorker): Promise<string | undefined> {
  const { connection, address, namespace, queues, signal } = worker;
  if (signal.aborted) return 'The worker is stopping.';
  try {
    const { pollers } = await connection.withDeadline(Date.now() + RESPONSE_TIMEOUT_MS, () =>
      connection.workflowService.describeTaskQueue({
        namespace,
        taskQueue: { name: queues[0] ?? '' },
        // Every cpr queue has activity pollers.
        taskQueueType: queueTypes.activity,
      }),
    );
    const own = pollers?.find(({ identity }) => identity?.startsWith(`${ownIdentity}/`));
    if (own && isPolling(own)) return undefined;
    return `The worker has not polled Temporal at ${address} yet, or not for over a minute.`;
  } catch (error) {
    // Temporal responded; some workers are not permitted to describe task queues.
    if ((error as { code?: number }).code === grpcPermissionDenied) return undefined;
    return `Temporal at ${address} is not responding. The worker is waiting for it.`;
  }
}
