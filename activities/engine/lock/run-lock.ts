import { AsyncLocalStorage } from 'node:async_hooks';
import { hostname } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { Context, getClient } from '@temporalio/activity';
import type { WorkflowHandle } from '@temporalio/client';
import { recoveryWorkflowId } from '../../../domain/run/run.ts';
import { poll } from '../../../lib/wait.ts';
import type { ClusterRegistry } from '../../common/cluster-registry.ts';
import type { ClusterAccess } from '../../connections/api/cluster-api.ts';
import type { ClusterConnection } from '../../connections/cluster.ts';
import { hasEnded } from '../temporal/executions.ts';
import {
  type ClusterLock,
  conflictIn,
  createClusterLock,
  lockFailure,
  RENEW_MS,
  STALE_MS,
} from './cluster-lock.ts';

type Access = Pick<ClusterAccess, 'cluster' | 'transport'>;
type Recovery = { id: string; handle: WorkflowHandle };

const POLL_MS = 1000;
/** For calls to masters that may be unreachable. The delays do not keep a stopping worker alive. */
const backoff = { everyMs: (tries: number) => Math.min(POLL_MS * 2 ** (tries - 1), RENEW_MS), ref: false };

/** By Temporal run ID. */
const locks = new Map<string, ClusterLock>();
/** The latest recovery of each cluster that this worker has served. */
const lastSeen = new Map<string, string>();

/** A client call that is made within an activity is canceled with it. */
const outsideActivity = AsyncLocalStorage.snapshot();

/**
 * Call before a mutating activity. A recovery takes the lock on the masters with its first change, and this worker
 * renews it until the run ends. The workflow is not involved, so runs of earlier releases are covered too.
 */
export async function lockForRun(access: Access): Promise<void> {
  const { workflowType, attempt } = Context.current().info;
  const run = currentRecovery(access.cluster.name);
  if (!run && workflowType !== 'OldMemberGuard') return;
  const lock = locks.get(run?.id ?? '') ?? lockOfCurrentRun(access);
  // OldMemberGuard may run for days, so it respects the lock without holding it.
  const conflict = run ? await lock.confirm() : conflictIn(await lock.check());
  if (conflict) throw lockFailure(conflict, attempt === 1);
  if (run) hold(lock, run);
}

/**
 * Call from activities that change nothing. If a worker was restarted after a run's last change, the new worker adopts
 * the run's lock here, so that the lock is released when the run ends.
 */
export function adoptRunLock(cluster: ClusterConnection, transportOf: ClusterRegistry['transportOf']): void {
  const run = currentRecovery(cluster.name);
  if (!run || lastSeen.get(cluster.name) === run.id) return;
  lastSeen.set(cluster.name, run.id);
  const lock = lockOfCurrentRun({ cluster, transport: transportOf(cluster) });
  outsideActivity(async () => {
    const isOlder = (await run.handle.describe()).startTime.getTime() < performance.timeOrigin;
    if (isOlder && (await isOwnLock(lock, run.handle))) hold(lock, run);
    // Errors are ignored, because a lock that is not adopted becomes stale and can then be taken over.
  }).catch(() => {});
}

/** Waits until a master responds or the run has ended, because the masters may have restarted with the worker. */
async function isOwnLock(lock: ClusterLock, run: WorkflowHandle): Promise<boolean> {
  const readings = await poll(async () => {
    const isLastTry = hasEnded(await run.describe());
    return await lock.check().catch(() => (isLastTry ? [] : undefined));
  }, backoff);
  return readings?.some(({ state }) => state === 'own') === true;
}

function currentRecovery(cluster: string): Recovery | undefined {
  const { workflowId, runId = '' } = Context.current().info.workflowExecution ?? {};
  if (workflowId !== recoveryWorkflowId(cluster)) return undefined;
  return { id: runId, handle: getClient().workflow.getHandle(workflowId, runId) };
}

function lockOfCurrentRun(access: Access): ClusterLock {
  const { workflowType, workflowExecution } = Context.current().info;
  const { workflowId, runId = '' } = workflowExecution ?? {};
  const description = `${workflowType} (${workflowId}) on the worker at ${hostname()}`;
  return createClusterLock(access, { kind: 'worker', id: runId, description });
}

function hold(lock: ClusterLock, { id, handle }: Recovery): void {
  if (locks.has(id)) return;
  locks.set(id, lock);
  void outsideActivity(() => holdUntilEnd(lock, handle)).finally(() => locks.delete(id));
}

/** Without Temporal, the run cannot continue. Its lock is then left to become stale, so that a rescue can take over. */
async function holdUntilEnd(lock: ClusterLock, run: WorkflowHandle): Promise<void> {
  let seenAt = performance.now();
  let renewedAt = seenAt;
  while (performance.now() - seenAt < STALE_MS) {
    await sleep(POLL_MS, undefined, { ref: false });
    const described = await run.describe().catch(() => undefined);
    if (!described) continue;
    if (hasEnded(described)) return releaseWithRetries(lock);
    seenAt = performance.now();
    if (seenAt - renewedAt < RENEW_MS) continue;
    renewedAt = seenAt;
    // The next activity reports a failure or a conflict.
    lock.acquire().catch(() => {});
  }
}

/** A master may be briefly unreachable when a run ends. After about a minute, its lock is stale and can be taken over. */
async function releaseWithRetries(lock: ClusterLock): Promise<void> {
  let remaining: string[] | undefined;
  const release = async () => {
    remaining = await lock.release(remaining);
    return remaining.length === 0;
  };
  await poll(release, { ...backoff, timeoutMs: STALE_MS });
}
