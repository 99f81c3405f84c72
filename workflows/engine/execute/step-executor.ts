import { type ActivityOptions, proxyActivities } from '@temporalio/workflow';
import type { Activities } from '../../../activities/contract.ts';
import type { ActivityResult } from '../../../domain/run/activities.ts';
import type { StepContext, StepTimeouts } from '../../../domain/run/context.ts';
import { type Plan, planOf, type PlanStep } from '../../../domain/run/plan.ts';
import { findStep, type RollbackResult } from '../../../domain/run/step.ts';
import { clusterQueue } from '../../messages.ts';
import { labelled } from '../../temporal/activities.ts';
import type { ActivityName, WorkflowDefinition } from '../definition.ts';
import type { Run } from '../run.ts';
import { commonContext } from './step-context.ts';

/** A step of the plan, bound to its context. `label` is the Web UI summary for its activities. */
interface ExecutableStep {
  verifies: boolean;
  alwaysRollBack: boolean;
  run: (label: ActivityOptions) => Promise<ActivityResult>;
  rollback: ((label: ActivityOptions) => Promise<RollbackResult>) | undefined;
}

export type StepExecutor = (planned: PlanStep) => ExecutableStep;

export function stepExecutor<P extends Plan, Name extends ActivityName, Extra>(
  definition: WorkflowDefinition<P, Name, Extra>,
  run: Run,
  approved: Plan,
): StepExecutor {
  const plan = planOf<P>(definition.runbook.name, approved);
  const extra = definition.context?.(run, plan);
  const options = { ...definition.retryPolicy, taskQueue: clusterQueue(plan.cluster) };
  return ({ id }) => {
    const { step, name } = findStep(definition.steps, id)!;
    const { verifies = false, alwaysRollBack = false, rollback } = step;
    const context = (label: ActivityOptions) => ({
      ...commonContext(run, plan, id),
      activities: bindActivities(definition.activities, options, label),
      // Without `context`, `Extra` has no members.
      ...(extra?.(label) as Extra),
    });
    return {
      verifies,
      alwaysRollBack,
      run: (label) => step.run(context(label), name),
      rollback: rollback && ((label) => rollback(context(label))),
    };
  };
}

function bindActivities<Name extends ActivityName>(
  names: readonly Name[],
  options: ActivityOptions,
  label: ActivityOptions,
) {
  const proxy = proxyActivities(options);
  const bind =
    (name: Name) =>
    (input: unknown, { note, ...timeouts }: StepTimeouts = {}) => {
      const summary = note === undefined ? label : labelled(`${label.summary}: ${note}`);
      return proxy[name]!.executeWithOptions({ ...summary, ...timeouts }, [input]);
    };
  const calls: object = Object.fromEntries(names.map((name) => [name, bind(name)]));
  return calls as StepContext<Plan, Pick<Activities, Name>>['activities'];
}
