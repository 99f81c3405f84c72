import { type ActivityOptions, proxyActivities } from '@temporalio/workflow';
import type { Activities } from '../../../activities/contract.ts';
import type { ActivityResult } from '../../../domain/run/activities.ts';
import type { StepContext, StepTimeouts } from '../../../domain/run/context.ts';
import { type Plan, planOf, type PlanStep } from '../../../domain/run/plan.ts';
import { findStep, type RollbackResult } from '../../../domain/run/step.ts';
import { clusterQueue } from '../../messages.ts';
import { labelled, stepRetryPolicy } from '../../temporal/activities.ts';
import type { WorkflowDefinition } from '../definition.ts';
import type { Run } from '../run.ts';
import { commonContext } from './step-context.ts';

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
