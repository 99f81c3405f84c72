import { planOf } from '../../domain/run/plan.ts';
import type { Verdict } from '../../domain/run/verdict.ts';
import { isSameReplacement } from '../../domain/runbooks/master-replacement/decide.ts';
import type { ReplacementPlan } from '../../domain/runbooks/master-replacement/parameters.ts';
import { masterReplacement } from '../../domain/runbooks/master-replacement/runbook.ts';
import { ensureFreshObservation, retryPreflight } from '../engine/execute/fresh-observation.ts';
import { holdWhilePaused } from '../engine/execute/hold.ts';
import { stepFailure, type StepOptions } from '../engine/procedure.ts';
import { now, reportApiRoute, type Run, setPolicy } from '../engine/run.ts';
import { clusterActivities, decisionOf, labelled, readPolicyOf } from '../temporal/activities.ts';

export async function observe(run: Run): Promise<Verdict> {
  const { request, runId } = run;
  const { cluster } = request;
  // The new machine may have to pull images.
  const options = {
    ...labelled(`Inspect ${cluster} and the new machine`),
    startToCloseTimeout: '8m',
  } as const;
  const [{ policy, scripts }, observation] = await Promise.all([
    readPolicyOf(cluster),
    clusterActivities(cluster).observe.inspectReplacement.executeWithOptions(options, [request]),
  ]);
  setPolicy(run, policy);
  reportApiRoute(run, observation.api);
  return await decisionOf(masterReplacement, labelled('Decide'), {
    observation,
    request,
    policy,
    runId,
    scripts,
    now: now(),
  });
}

/** Repeats the preflight checks. Throws unless they pass for the approved machines and members. */
export function recheck(run: Run, plan: ReplacementPlan): Promise<void> {
  const check = async (): Promise<{ began: number; because?: string }> => {
    const began = Date.now();
    const verdict = await observe(run);
    if (verdict.kind !== 'proceed') return { began, because: verdict.because };
    const isSame = isSameReplacement(plan.pins, planOf<ReplacementPlan>(plan.runbook, verdict.plan).pins);
    return {
      began,
      ...(!isSame && { because: 'The machines, members or files are no longer those in the plan.' }),
    };
  };
  return ensureFreshObservation({
    async verify() {
      const { began, because } = await retryPreflight(run, `Not removing ${plan.target}`, check);
      if (because !== undefined) throw stepFailure(because);
      return began;
    },
    hold: async () => (await holdWhilePaused(run)) === 'released',
    now: () => Date.now(),
  });
}

/** Covers the removal and confirming it with every survivor. */
export const changeMember: StepOptions = { startToCloseTimeout: '4m' };
