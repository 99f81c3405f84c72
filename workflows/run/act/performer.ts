import type { ActivityOptions } from '@temporalio/workflow';
import type { Plan, PlanStep } from '../../../domain/run/plan.ts';
import { findStep, type Step } from '../../../domain/run/step.ts';
import type { Run } from '../run.ts';
import type { Story } from '../story.ts';
import { commonStage } from './stage.ts';

/** A plan step resolved to its runbook implementation and step context. */
export interface Performed {
  step: Step<never, never>;
  name: string;
  stageFor: (label: ActivityOptions) => never;
}

export type Perform = (planned: PlanStep) => Performed;

export function performer({ runbook, stages }: Story, run: Run, plan: Plan): Perform {
  const ownStage = stages?.(run, plan);
  const memory = runbook.newMemory?.();
  return ({ id }) => ({
    ...findStep(runbook.steps, id)!,
    // The cast is safe because each runbook builds the context that its own steps expect.
    stageFor: (label) => ({ ...commonStage(run, plan, id, label), memory, ...ownStage?.(label) }) as never,
  });
}
