import { activityInfo } from '@temporalio/activity';
import { heartbeating } from '../activities/common/heartbeat.ts';
import type { Activities } from '../activities/contract.ts';
import type { RunbookName } from '../domain/run/plan.ts';
import { defaultPolicy } from '../domain/run/policy/policy.ts';
import { isCustom } from '../domain/run/scripted/runbook.ts';
import type { Verdict } from '../domain/run/verdict.ts';
import type { Observer, RecheckPlanInput, RecheckPlanResult } from '../workflows/engine/observe/observer.ts';
import { observerFor } from '../workflows/observers.ts';

/**
 * Creates the activity `recheckPlan`. It observes and decides as the run's workflow does, but returns only the result,
 * so that hours of waiting for an approval do not fill the history. A run never acts on this result.
 */
export function createRecheckPlan(activities: Activities) {
  return ({ cluster, runbook, request, runId, memory }: RecheckPlanInput): Promise<RecheckPlanResult> =>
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
      return { verdict: brief(await observerFor(runbook)(observer, memory)), policy, memory };
    });
}

function brief(verdict: Verdict): RecheckPlanResult['verdict'] {
  if (verdict.kind === 'proceed') return { kind: 'proceed', digest: verdict.digest };
  return { kind: verdict.kind, reason: verdict.reason, because: verdict.because };
}
