import { planOf } from '../../domain/run/plan.ts';
import type { Verdict } from '../../domain/run/verdict.ts';
import { isSameReplacement } from '../../domain/runbooks/master-replacement/decide.ts';
import type { ReplacementPlan } from '../../domain/runbooks/master-replacement/parameters.ts';
import { masterReplacement } from '../../domain/runbooks/master-replacement/runbook.ts';
import { ensureFreshObservation, retryPreflight } from '../engine/execute/fresh-observation.ts';
import { holdWhilePaused } from '../engine/execute/hold.ts';
import { observerOf } from '../engine/observe/observe-run.ts';
import { type Observer, readSettings } from '../engine/observe/observer.ts';
import { stepFailure, type StepOptions } from '../engine/procedure.ts';
import type { Run } from '../engine/run.ts';

export async function observeReplacement(observer: Observer): Promise<Verdict> {
  const { request, runId, reads } = observer;
  const { cluster } = request;
  // The machine may have to pull images.
  const options = { note: `Inspect ${cluster} and the new machine`, startToCloseTimeout: '8m' } as const;
  const [settings, observation] = await Promise.all([
    readSettings(observer),
    reads.inspectReplacement(request, options),
  ]);
  observer.record(settings, observation.api);
  const { policy, scripts } = settings;
  return await observer.decide(masterReplacement, {
    observation,
    request,
    policy,
    runId,
    scripts,
    now: observer.now(),
  });
}

/** Repeats the preflight checks. Throws unless they pass for the approved machines and members. */
export function recheck(run: Run, plan: ReplacementPlan): Promise<void> {
  const check = async (): Promise<{ began: number; because?: string }> => {
    const began = Date.now();
    const verdict = await observeReplacement(observerOf(run));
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
