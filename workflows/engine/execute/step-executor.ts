import { type ActivityOptions, ApplicationFailure, proxyActivities } from '@temporalio/workflow';
import type { Activities } from '../../../activities/contract.ts';
import type { ActivityResult } from '../../../domain/run/activities.ts';
import type { StepContext, StepTimeouts } from '../../../domain/run/context.ts';
import { type Plan, planOf, type PlanStep } from '../../../domain/run/plan.ts';
import { findStep, type RollbackResult } from '../../../domain/run/step.ts';
import { clusterQueue } from '../../messages.ts';
import { labelled, stepRetryPolicy } from '../../temporal/activities.ts';
import { describeFailure } from '../../temporal/failures.ts';
import type { WorkflowDefinition } from '../definition.ts';
import { logEvent, publish, type Run } from '../run.ts';
import { holdWhilePaused } from './hold.ts';
import { pastPointOfNoReturn } from './point-of-no-return.ts';

/** A step of the plan, bound to its context. `label` is the Web UI summary for its activities. */
interface BoundStep {
  verifies: boolean;
  alwaysRollBack: boolean;
  run: (label: ActivityOptions) => Promise<ActivityResult>;
  rollback: ((label: ActivityOptions) => Promise<RollbackResult>) | undefined;
}

export type StepExecutor = (planned: PlanStep) => BoundStep;

export function stepExecutor<P extends Plan, Extra>(
  definition: WorkflowDefinition<P, Extra>,
  run: Run,
  approved: Plan,
): StepExecutor {
  const plan = planOf<P>(definition.runbook.name, approved);
  const extra = definition.context?.(run, plan);
  const options = { ...stepRetryPolicy, taskQueue: clusterQueue(plan.cluster) };
  return ({ id }) => {
    const { step, name } = findStep(definition.runbook.steps, id)!;
    const { verifies = false, alwaysRollBack = false, rollback } = step;
    const context = (label: ActivityOptions) => ({
      ...commonContext(run, plan, id),
      activities: bindActivities(options, label),
      // Without `context`, `Extra` has no members.
      ...(extra?.(label) as Extra),
    });
    const canRollBack = rollback && (step.rollbackApplies?.(context({}), name) ?? true);
    return {
      verifies,
      alwaysRollBack,
      run: (label) => step.run(context(label), name),
      rollback: canRollBack ? (label) => rollback(context(label), name) : undefined,
    };
  };
}

function bindActivities(options: ActivityOptions, label: ActivityOptions) {
  const proxy = proxyActivities(options);
  const bind =
    (name: string) =>
    (input: unknown, { note, ...timeouts }: StepTimeouts = {}) => {
      const summary = note === undefined ? label : labelled(`${label.summary}: ${note}`);
      return proxy[name]!.executeWithOptions({ ...summary, ...timeouts }, [input]);
    };
  // Like the SDK's proxy, it has a property for every activity name.
  return new Proxy({}, { get: (_target, name) => bind(String(name)) }) as StepContext<
    Plan,
    Activities
  >['activities'];
}

/** The part of the step context that all runbooks share. */
export function commonContext<P extends Plan>(
  run: Run,
  plan: P,
  stepId: string,
): Omit<StepContext<P, object>, 'activities'> {
  return {
    plan,
    soakMs: run.policy.soakMs,
    // A timestamp, because a reset can erase earlier attempts from the run's state but time always advances.
    attempt: Date.now(),
    pastPointOfNoReturn: (change, abortMeans) => pastPointOfNoReturn(run, stepId, change, abortMeans),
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
    fail: (because, type = 'PreconditionFailed') => ApplicationFailure.nonRetryable(because, type),
    describeFailure,
  };
}
