import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { type WorkflowHandleWithFirstExecutionRunId, WorkflowUpdateFailedError } from '@temporalio/client';
import { ApplicationFailure } from '@temporalio/common';
import type { RunbookName } from '../../../domain/run/plan.ts';
import type { BlockedStep, RecoveryRequest, RunState } from '../../../domain/run/run.ts';
import type { KubeletAuthRecovery } from '../../../workflows/kubelet-auth-recovery/workflow.ts';
import {
  type RecoveryResult,
  recoveryWorkflowId,
  runbookQueue,
  stateQuery,
} from '../../../workflows/messages.ts';
import type { TestTemporal } from './temporal.ts';

export type Recovery = WorkflowHandleWithFirstExecutionRunId<typeof KubeletAuthRecovery>;

export type Runbook = RunbookName;

export function startRecovery(
  { client }: Pick<TestTemporal, 'client'>,
  request: Partial<RecoveryRequest> & { cluster: string },
  runbook: Runbook = 'KubeletAuthRecovery',
): Promise<Recovery> {
  return client.workflow.start<typeof KubeletAuthRecovery>(runbook, {
    workflowId: recoveryWorkflowId(request.cluster),
    taskQueue: runbookQueue,
    args: [{ requester: 'ada', origin: 'cli', ...request }],
  });
}

/** Generous, because running all test files at once slows the machine down. */
const TIMEOUT_MS = 120_000;

/** Returns the first state for which `holds` is true. */
export async function untilState(
  recovery: Pick<Recovery, 'query'> & Partial<Pick<Recovery, 'describe'>>,
  holds: (state: RunState) => boolean,
  signal?: AbortSignal,
): Promise<RunState> {
  let state: RunState | undefined;
  let error: unknown;
  const until = Date.now() + TIMEOUT_MS;
  for (let delayMs = 50; Date.now() < until; delayMs = Math.min(delayMs * 1.5, 1000)) {
    try {
      [state, error] = [await recovery.query(stateQuery), undefined];
    } catch (failure) {
      // Queries fail while a killed worker is being replaced.
      error = failure;
    }
    if (state && !error && holds(state)) return state;
    await sleep(delayMs, undefined, { signal });
  }
  // The last state can be stale, so also report what the server is waiting for.
  const { pendingWorkflowTask, pendingActivities, pendingChildren } =
    (await recovery.describe?.())?.raw ?? {};
  const pending = JSON.stringify({ pendingWorkflowTask, pendingActivities, pendingChildren });
  throw new Error(
    `the run never reached that state. Pending: ${pending}. Last state: ${JSON.stringify(state)}`,
    { cause: error },
  );
}

/**
 * Reads a finished run from its result. A query would replay its whole history each time, which a busy worker cannot do
 * before the query expires, so the run would appear to stay on its last step.
 */
export async function untilBlockedOrFinished(recovery: Recovery): Promise<RunState> {
  const done = new AbortController();
  const blocked = untilState(recovery, (state) => state.blocked !== undefined, done.signal);
  try {
    return await Promise.race([recovery.result().then(({ state }) => state), blocked]);
  } finally {
    done.abort();
    // The SDK throws outside any promise if it retries a query after the test has closed its connection.
    await Promise.allSettled([blocked]);
  }
}

/** Waits for the result. Fails immediately if a step blocks, so that the test does not hang. */
export async function untilFinished(recovery: Recovery): Promise<RecoveryResult> {
  const state = await untilBlockedOrFinished(recovery);
  if (state.blocked) throw new Error(`blocked at ${state.blocked.stepId}: ${state.blocked.error}`);
  return await recovery.result();
}

export function untilApprovalRequest(recovery: Pick<Recovery, 'query'>, id = 'plan-1'): Promise<RunState> {
  return untilState(recovery, (state) => state.phase === 'waiting-for-approval' && state.gate?.id === id);
}

export async function untilBlocked(recovery: Recovery): Promise<RunState & { blocked: BlockedStep }> {
  const state = await untilState(recovery, ({ blocked }) => blocked !== undefined);
  return { ...state, blocked: state.blocked! };
}

/** Returns the refusal of an update. Fails if the update was accepted. */
export async function refusalOf(update: Promise<unknown>): Promise<{ type: string; message: string }> {
  const error: unknown = await update.then(
    () => undefined,
    (failed: unknown) => failed,
  );
  assert.ok(
    error instanceof WorkflowUpdateFailedError,
    `expected the update to be refused, got ${String(error)}`,
  );
  assert.ok(error.cause instanceof ApplicationFailure);
  return { type: error.cause.type ?? '', message: error.cause.message };
}
