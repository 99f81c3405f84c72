import { sentenceCase } from '../../text.ts';
import { checkApiReachable } from '../preflight/observation.ts';
import type { DecisionInput, PlanResult, Runbook } from '../runbook.ts';
import type { StepDescription } from '../step.ts';
import { refuse, scriptedRefusals } from './decide.ts';
import { describeParameters, type ScriptedPlan, scriptRunner } from './plan.ts';

export type ScriptedRunbook = Runbook<ScriptedPlan, DecisionInput, never>;

type StepDetails = Pick<StepDescription<ScriptedPlan>, 'advice' | 'alsoRuns'>;

/** A plan has one of these two steps for each of its actions, and the action's key is the step's name. */
export function scriptedSteps(
  script: StepDetails,
  verification: StepDetails,
): StepDescription<ScriptedPlan>[] {
  const common = {
    each: true,
    title: ({ pins: params }: ScriptedPlan, name: string) => params.actions[name]!.title,
  };
  return [
    { ...common, ...script, id: 'run' },
    { ...common, ...verification, id: 'verify', verifies: true },
  ];
}

const advice: NonNullable<StepDetails['advice']> = ({ runbook }, errorType) =>
  errorType === 'RunbookChanged'
    ? `Restore the approved version of ${runbook}, restart the worker, then retry. To use the new version, abort and start a new run.`
    : undefined;

const customSteps = scriptedSteps({ advice, alsoRuns: [scriptRunner] }, { advice });

/** Builds the parts of a scripted runbook that do not need its definition, which only the cluster's worker has. */
export function scriptedRunbook(name: string): ScriptedRunbook {
  return {
    name,
    command: 'recover',
    title: name,
    purpose: 'runs its steps on one master at a time',
    refusals: scriptedRefusals,
    healthyRefusal: 'NoNodeSelected',
    preflight: [checkApiReachable],
    decide: () => refuse('RunbookUnavailable', `${name} is not loaded`, []),
    installation: { yieldsToUpgrade: () => true },
    steps: customSteps,
    summary(plan) {
      const { summary } = plan.pins;
      const parameters = describeParameters(plan);
      const planned = parameters ? `${summary.plan} ${parameters}.` : summary.plan;
      return {
        ...summary,
        plan: planned,
        done: `All steps of the plan: ${planned}`,
        success: `Done when ${plan.proof.join('; ')}.`,
        afterwards: summary.afterwards ?? 'Nothing.',
      };
    },
    achieved: (plan) => ({
      sentence: `${name} is complete on ${plan.target}, and its verification passed.`,
      ...nextStepOf(plan),
    }),
    changedParameters: ({ pins: before }, { pins: after }) =>
      before.version === after.version ? [] : [`the code of ${name} changed`],
  };
}

export function nextStepOf({ pins: { summary } }: ScriptedPlan): Pick<PlanResult, 'handOver'> {
  return summary.afterwards ? { handOver: sentenceCase(summary.afterwards) } : {};
}

/** Only the worker that serves the cluster has the definition of a custom runbook. */
export function isCustom(runbook: Pick<Runbook, 'steps'>): boolean {
  return runbook.steps === customSteps;
}
