import { AsyncLocalStorage } from 'node:async_hooks';
import { hostname } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { Context, getClient } from '@temporalio/activity';
import type { WorkflowHandle } from '@temporalio/client';
import { recoveryWorkflowId } from '../../domain/run/run.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';
import { hasEnded } from '../temporal/executions.ts';
import {
  type ClusterLock,
  conflictIn,
  createClusterLock,
  lockFailure,
  RENEW_MS,
  STALE_MS,
} from './cluster-lock.ts';

const POLL_MS = 1000;

/** By Temporal run ID. */
const locks = new Map<string, ClusterLock>();

/** A client call that is made within an activity is canceled with it. */
const outsideActivity = AsyncLocalStorage.snapshot();

/**
 * Call before a mutating activity. A recovery takes the lock on the masters with its first change, and this worker
 * renews it until the run ends. The workflow is not involved, so runs of earlier releases are covered too.
 */
export async function lockForRun(access: Pick<ClusterAccess, 'cluster' | 'transport'>): Promise<void> {
  const { workflowExecution, workflowType, attempt } = Context.current().info;
  const { workflowId = '', runId = '' } = workflowExecution ?? {};
  const isRecovery = workflowId === recoveryWorkflowId(access.cluster.name);
  if (!isRecovery && workflowType !== 'OldMemberGuard') return;
  const description = `${workflowType} (${workflowId}) on the worker at ${hostname()}`;
  const lock = locks.get(runId) ?? createClusterLock(access, { kind: 'worker', id: runId, description });
  // The guard may run for days, so it respects the lock without holding it.
  const conflict = isRecovery ? await lock.confirm() : conflictIn(await lock.check());
  if (conflict) throw lockFailure(conflict, attempt === 1);
  if (!isRecovery || locks.has(runId)) return;
  locks.set(runId, lock);
  const run = getClient().workflow.getHandle(workflowId, runId);
  void outsideActivity(() => holdUntilEnd(lock, run)).finally(() => locks.delete(runId));
}

/** Without Temporal, the run cannot continue. Its lock is then left to become stale, so that a rescue can take over. */
async function holdUntilEnd(lock: ClusterLock, run: WorkflowHandle): Promise<void> {
  let seenAt = performance.now();
  let renewedAt = seenAt;
  while (performance.now() - seenAt < STALE_MS) {
    await sleep(POLL_MS, undefined, { ref: false });
    const described = await run.describe().catch(() => undefined);
    if (!described) continue;
    if (hasEnded(described)) return void (await lock.release());
    seenAt = performance.now();
    if (seenAt - renewedAt < RENEW_MS) continue;
    renewedAt = seenAt;
    // The next activity reports a failure or a conflict.
    lock.acquire().catch(() => {});
  }
}
