import type { ActivityOptions } from '@temporalio/workflow';
import type { Plan, PlanStep } from '../../../domain/run/plan.ts';
import { findStep, type Step } from '../../../domain/run/step.ts';
import type { WorkflowDefinition } from '../definition.ts';
import type { Run } from '../run.ts';
import { commonContext } from './step-context.ts';

/** A plan step resolved to its runbook implementation and step context. */
export interface ExecutableStep {
  step: Step<never, never>;
  name: string;
  contextFor: (label: ActivityOptions) => never;
}

export type StepExecutor = (planned: PlanStep) => ExecutableStep;

export function stepExecutor({ runbook, context }: WorkflowDefinition, run: Run, plan: Plan): StepExecutor {
  const runbookContext = context?.(run, plan);
  const memory = runbook.newMemory?.();
  return ({ id }) => ({
    ...findStep(runbook.steps, id)!,
    // The cast is safe because each runbook builds the context that its own steps expect.
    contextFor: (label) =>
      ({ ...commonContext(run, plan, id, label), memory, ...runbookContext?.(label) }) as never,
  });
}
