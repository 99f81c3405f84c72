import { proxyActivities, workflowInfo } from '@temporalio/workflow';
import type { Verdict } from '../../../domain/run/verdict.ts';
import { clusterQueue } from '../../messages.ts';
import { decisionOf, labelled, observeOptions, runHistory } from '../../temporal/activities.ts';
import { isSince050 } from '../../temporal/patches.ts';
import { bindActivities } from '../bind-activities.ts';
import type { Planner } from '../definition.ts';
import type { ActivityCalls } from '../procedure.ts';
import { now, reportApiRoute, type Run, setPolicy } from '../run.ts';
import type { Observer, RecheckPlanInput, RecheckPlanResult } from './observer.ts';

export function observerOf(run: Run): Observer {
  const { request, runId } = run;
  const { workflowId, runId: execution } = workflowInfo();
  return {
    request,
    runId,
    owner: { workflow: workflowId, run: execution },
    now,
    reads: readsOf(request.cluster),
    recoveryHistory: (input) =>
      runHistory.recoveryHistory.executeWithOptions(labelled('List open recoveries'), [input]),
    record({ policy, scripts }, api) {
      setPolicy(run, policy);
      run.scripts = scripts;
      if (api) reportApiRoute(run, api);
    },
    decide: (runbook, input) => decisionOf(runbook, labelled('Decide'), input),
  };
}

export function readsOf(cluster: string): ActivityCalls {
  return bindActivities({ ...observeOptions, taskQueue: clusterQueue(cluster) });
}

export function observe({ observe: own, memory }: Planner, run: Run): Promise<Verdict> {
  return own(observerOf(run), memory);
}

interface Expected {
  /** False if the run must act on this result. */
  isRoutine: (verdict: RecheckPlanResult['verdict']) => boolean;
  /** If set, one call covers several rechecks, as long as they find this plan. */
  digest: string | undefined;
}

/**
 * Like `observe`, for a plan that is waiting for approval. An observation would add about 100 kB to the history, so it
 * stays in the worker. If the result is not routine, the run observes again, which records the evidence.
 */
export async function observeWhileWaiting(
  planner: Planner,
  run: Run,
  { isRoutine, digest }: Expected,
): Promise<Verdict | RecheckPlanResult['verdict']> {
  if (!isSince050()) return await observe(planner, run);
  const { request, runId } = run;
  const { cluster } = request;
  const input: RecheckPlanInput = {
    cluster,
    runbook: planner.runbook.name,
    request,
    runId,
    memory: planner.memory,
  };
  if (digest !== undefined) input.repeatWhile = { digest, policy: run.policy };
  const activities = proxyActivities<{ recheckPlan(input: RecheckPlanInput): Promise<RecheckPlanResult> }>({
    ...observeOptions,
    // Ten minutes of rechecks, and then the usual time for retries.
    scheduleToCloseTimeout: '20m',
    ...labelled('Recheck the waiting plan'),
    taskQueue: clusterQueue(cluster),
  });
  const { verdict, policy, memory } = await activities.recheckPlan(input);
  setPolicy(run, policy);
  // The steps have the same object.
  for (const key of Object.keys(planner.memory)) Reflect.deleteProperty(planner.memory, key);
  Object.assign(planner.memory, memory);
  return isRoutine(verdict) ? verdict : await observe(planner, run);
}
