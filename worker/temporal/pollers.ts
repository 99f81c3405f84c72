import { hostname } from 'node:os';
import type { Connection } from '@temporalio/client';

type Service = Connection['workflowService'];
type QueueType = NonNullable<Parameters<Service['describeTaskQueue']>[0]['taskQueueType']>;
type Poller = NonNullable<Awaited<ReturnType<Service['describeTaskQueue']>>['pollers']>[number];

/** `temporal.api.enums.v1.TaskQueueType`; we do not depend on its package. */
// oxlint-disable-next-line typescript/no-unsafe-enum-assignment -- there is no name to import
export const queueTypes = { workflow: 1 as QueueType, activity: 2 as QueueType };

/** A worker polls at least once a minute; the server lists pollers for five minutes. */
export const POLLER_TIMEOUT_MS = 75_000;

/** Whether a poller that Temporal lists for a queue is still alive. */
export function isPolling({ lastAccessTime }: Poller, timeoutMs = POLLER_TIMEOUT_MS): boolean {
  return Date.now() - Number(lastAccessTime?.seconds ?? 0) * 1000 < timeoutMs;
}

/** A frontend's default for the open activity polls of a namespace (`frontend.namespaceCount`). */
export const DEFAULT_POLL_LIMIT = 1200;

/** The activity polls that a worker keeps open on the `runbooks` queue. */
export const RUNBOOK_POLLS = 4;

/** The polls that a worker keeps open on the queue of these clusters. A poll only fetches tasks, so few are enough. */
export function pollsFor(clusters: readonly string[]): number {
  return Math.min(clusters.length, 4);
}

/** This process's identity in histories and poller lists. The version is appended. */
export const ownIdentity = `cpr-worker/${hostname()}/${process.pid}`;
