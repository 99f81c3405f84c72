import type { ActivityResult, RollbackResult } from '../../../domain/run/activities.ts';
import { type Plan, planOf, type PlanStep } from '../../../domain/run/plan.ts';
import { type Recheck, recheckValidMs } from '../../../domain/run/recheck.ts';
import { findStep } from '../../../domain/run/step.ts';
import { clusterQueue } from '../../messages.ts';
import { observeOptions, stepRetryPolicy } from '../../temporal/activities.ts';
import { bindActivities } from '../bind-activities.ts';
import type { WorkflowDefinition } from '../definition.ts';
import type { Action, StepContext } from '../procedure.ts';
import { logEvent, publish, type Run } from '../run.ts';
import { maxObservationAgeMs } from './fresh-observation.ts';
import { holdWhilePaused } from './hold.ts';
import { pastPointOfNoReturn } from './point-of-no-return.ts';

/** A step of the plan with its action. `label` is the Web UI summary for its activities. */
interface BoundStep extends Pick<Action, 'alwaysRollBack' | 'retryFrom'> {
  verifies: boolean;
  run: (label: string) => Promise<ActivityResult>;
  rollback: ((label: string) => Promise<RollbackResult>) | undefined;
}

export type StepExecutor = (planned: PlanStep) => BoundStep;

export function stepExecutor<P extends Plan>(
  definition: WorkflowDefinition<P>,
  run: Run,
  approved: Plan,
): StepExecutor {
  const { runbook } = definition;
  const plan = planOf<P>(runbook.name, approved);
  const procedure = definition.procedure(plan);
  return ({ id }) => {
    const { step, name } = findStep(runbook.steps, id)!;
    const { rollback, rollbackApplies, ...action } = procedure[step.id]!;
    const context = (label: string, recheck?: Recheck) => stepContext(run, { id, name, label }, recheck);
    const canRollBack = rollback && (rollbackApplies?.(context('')) ?? true);
    return {
      ...action,
      verifies: step.verifies ?? false,
      async run(label) {
        const { approvalRecheck } = run;
        delete run.approvalRecheck;
        const recheck = action.recheck ? await timed(action.recheck, context(label)) : approvalRecheck;
        return await action.run(context(label, recheck));
      },
      rollback: canRollBack ? (label) => rollback(context(label)) : undefined,
    };
  };
}

async function timed(recheck: NonNullable<Action['recheck']>, step: StepContext): Promise<Recheck> {
  const beganAt = Date.now();
  await recheck(step);
  return { beganAt, validUntil: Math.min(Date.now() + recheckValidMs, beganAt + maxObservationAgeMs) };
}

export function stepContext(
  run: Run,
  { id, name, label }: Record<'id' | 'name' | 'label', string>,
  recheck?: Recheck,
): StepContext {
  const taskQueue = clusterQueue(run.request.cluster);
  return {
    run,
    name,
    label,
    soakMs: run.policy.soakMs,
    // A timestamp, because a reset can erase earlier attempts from the run's state but time always advances.
    attempt: Date.now(),
    recheck,
    activities: bindActivities({ ...stepRetryPolicy, taskQueue }, { run, label, recheck }),
    reads: bindActivities({ ...observeOptions, taskQueue }, { run, label }),
    pastPointOfNoReturn: (change, abortMeans) => pastPointOfNoReturn(run, id, change, abortMeans),
    recheckAfterPause: async (check) => {
      for (;;) {
        const result = await check();
        if ((await holdWhilePaused(run)) !== 'released') return result;
      }
    },
    log: (sentence) => logEvent(run, sentence),
    keep: (what, sentence) => {
      if (sentence === undefined) run.kept.delete(what);
      else run.kept.set(what, sentence);
      run.state.kept = [...run.kept.values()];
      publish(run);
    },
  };
}
