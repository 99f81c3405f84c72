import { activityInfo } from '@temporalio/activity';
import { ApplicationFailure, ApplicationFailureCategory } from '@temporalio/common';
import { heartbeating } from '../activities/common/heartbeat.ts';
import type { Activities } from '../activities/contract.ts';
import type { RunbookName } from '../domain/run/plan.ts';
import { defaultPolicy } from '../domain/run/policy/policy.ts';
import { isCustom } from '../domain/run/scripted/runbook.ts';
import type { Verdict } from '../domain/run/verdict.ts';
import { digestOf } from '../lib/digest.ts';
import type { Observer, RecheckPlanInput, RecheckPlanResult } from '../workflows/engine/observe/observer.ts';
import { observerFor } from '../workflows/observers.ts';

/**
 * Creates the activity `recheckPlan`. It observes and decides as the run's workflow does, but returns only the result,
 * so that hours of waiting for an approval do not fill the history. A run never acts on this result.
 */
export function createRecheckPlan(activities: Activities) {
  return ({
    cluster,
    runbook,
    request,
    runId,
    memory,
    repeatWhile,
  }: RecheckPlanInput): Promise<RecheckPlanResult> =>
    heartbeating(async () => {
      const { workflowId = '', runId: execution = '' } = activityInfo().workflowExecution ?? {};
      let policy = defaultPolicy;
      const observer: Observer = {
        // The interceptors have checked only `cluster`.
        request: { ...request, cluster },
        runId,
        owner: { workflow: workflowId, run: execution },
        now: () => new Date().toISOString(),
        reads: activities,
        recoveryHistory: activities.recoveryHistory,
        record: (settings) => void ({ policy } = settings),
        // The casts are needed because the runbook's name determines the type of its input.
        decide: (own, input) =>
          isCustom(own)
            ? activities.decideScripted({ ...input, cluster, runbook } as never)
            : activities[`decide${runbook as RunbookName}`](input as never),
      };
      const verdict = brief(await observerFor(runbook)(observer, memory));
      const isSame =
        verdict.kind === 'proceed' &&
        digestOf({ digest: verdict.digest, policy }) === digestOf(repeatWhile ?? {});
      if (isSame) repeatIfTimeIsLeft(policy.reobserveEveryMs);
      return { verdict, policy, memory };
    });
}

/** The run needs the new memory well within the half hour after which it would have to confirm its fault again. */
const REPEAT_FOR_MS = 10 * 60_000;
const MAX_ATTEMPTS = 10;

/** Polls with Temporal's retries, which add nothing to the history. A new worker therefore has little to replay. */
function repeatIfTimeIsLeft(everyMs: number): void {
  const { attempt, scheduledTimestampMs } = activityInfo();
  if (attempt >= MAX_ATTEMPTS || Date.now() + everyMs - scheduledTimestampMs >= REPEAT_FOR_MS) return;
  const waiting = ApplicationFailure.create({
    type: 'PlanUnchanged',
    message: 'This is not an error: the plan still applies, and will be checked again.',
    category: ApplicationFailureCategory.BENIGN,
    nextRetryDelay: everyMs,
  });
  throw Object.assign(waiting, { stack: '' });
}

function brief(verdict: Verdict): RecheckPlanResult['verdict'] {
  if (verdict.kind === 'proceed') return { kind: 'proceed', digest: verdict.digest };
  return { kind: verdict.kind, reason: verdict.reason, because: verdict.because };
}
