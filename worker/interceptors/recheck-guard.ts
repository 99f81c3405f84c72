import { Context } from '@temporalio/activity';
import { ApplicationFailure } from '@temporalio/common';
import type { ActivityInterceptorsFactory } from '@temporalio/worker';
import { failure } from '../../activities/common/failure.ts';
import { heartbeating } from '../../activities/common/heartbeat.ts';
import { describeRun } from '../../activities/engine/temporal/executions.ts';
import { fieldsOf } from '../../domain/approvals/input.ts';
import { type Recheck, recheckField } from '../../domain/run/recheck.ts';
import { formatDuration } from '../../domain/text.ts';
import { intercept } from './intercept.ts';

/** The longest delay before a retry, with time for the next attempt to start. */
const RETRY_MS = 12_000;

/**
 * Keeps a change together with its safety checks. A workflow makes the checks in earlier activities, and the cluster
 * can change while the last activity waits for a worker or for a retry.
 */
export function guardRecheck(): ActivityInterceptorsFactory {
  const workerStartedAt = performance.now();
  return intercept(async (input, next) => {
    const { [recheckField]: field, ...rest } = fieldsOf(input.args[0]) ?? {};
    if (field === undefined) return await next(input);
    const recheck = field as Recheck;
    const { attempt } = Context.current().info;
    const execute = () => next({ ...input, args: [rest] });
    if (recheck.firstAttemptOnly && attempt > 1) return await execute();

    const enteredAt = performance.now();
    const startedAt = await heartbeating(attemptStartedAt);
    const now = () => startedAt + performance.now() - enteredAt;
    const because = whyOutdated(recheck, now(), performance.now() - workerStartedAt);
    if (because !== undefined)
      throw failure('RecheckOutdated', because, { unbegun: attempt === 1, needsRecheck: true });
    try {
      return await execute();
    } catch (error) {
      const isRetried = error instanceof ApplicationFailure && !error.nonRetryable;
      if (!isRetried || recheck.firstAttemptOnly || now() + RETRY_MS < recheck.validUntil) throw error;
      // The retry would be refused as outdated, which would hide this error.
      throw ApplicationFailure.nonRetryable(error.message, error.type, { needsRecheck: true });
    }
  });
}

export function whyOutdated(
  { beganAt, validUntil }: Recheck,
  now: number,
  uptimeMs: number,
): string | undefined {
  if (now - beganAt > uptimeMs) return 'the worker has restarted since the last check of the cluster';
  return now <= validUntil
    ? undefined
    : `the last check of the cluster began ${formatDuration(now - beganAt)} ago`;
}

/** Asks Temporal, because a workflow's times come from its clock, which may differ from this host's. */
async function attemptStartedAt(): Promise<number> {
  const { activityId, workflowExecution } = Context.current().info;
  const described = await describeRun(workflowExecution?.workflowId ?? '', workflowExecution?.runId);
  const pending = described?.raw.pendingActivities?.find((one) => one.activityId === activityId);
  const { seconds, nanos } = pending?.lastStartedTime ?? {};
  if (!seconds) throw failure('OutcomeUnknown', 'Temporal no longer lists this attempt as started');
  return Number(seconds) * 1000 + (nanos ?? 0) / 1e6;
}
