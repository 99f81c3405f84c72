import { listOf } from '../../text.ts';
import type { ActivityResult, RunRef } from '../activities.ts';
import { unknownChoices, withChoices } from '../choices/difference.ts';
import { createRefusers, type Refusal } from '../refusals.ts';
import type { DecisionInput } from '../runbook.ts';
import type { Refuse } from '../verdict.ts';
import { decideScripted, scriptedRefusals } from './decide.ts';
import type { ScriptedDefinition } from './definition.ts';
import type { PlannedAction } from './plan.ts';
import { nextStepOf, scriptedRunbook, type ScriptedRunbook, scriptedSteps } from './runbook.ts';

export interface RepairScriptInput extends RunRef {
  action: PlannedAction;
  mode: 'run' | 'rollback';
}

export interface VerifyRepairInput {
  cluster: string;
  runbook: string;
  action: PlannedAction;
  soakMs: number;
}

/** These types are not inferred from the implementation, because that imports the runbooks. */
export interface RepairActivities {
  runRepairScript: (input: RepairScriptInput) => Promise<ActivityResult>;
  verifyRepair: (input: VerifyRepairInput) => Promise<ActivityResult>;
}

const refusals = {
  ...scriptedRefusals,
  UnknownDifference: { nextStep: 'Run `cpr diagnose -o wide` for the differences and their IDs.' },
  RepairDidNotHelp: {
    nextStep:
      'Run `cpr diagnose -o wide` for the current error and the other differences, and choose among them with --keep or --revert. If a configuration manager controls the files, correct them there.',
  },
} satisfies Record<string, Refusal>;

const { refuse } = createRefusers(refusals);

const steps = scriptedSteps(
  {
    advice: (_plan, errorType) =>
      errorType === 'PreconditionFailed'
        ? 'Fix what the error reports, then retry. If a file has changed, abort and start again for a new plan.'
        : undefined,
  },
  {
    advice: () =>
      'Run `cpr diagnose` for the current error. Retry to wait longer, or abort to roll back. If a configuration manager has reverted the change, correct the files there.',
  },
);

export function refuseFailedRepair(node: string, fact: string): Refuse {
  const evidence = [{ fact, source: `observed on ${node} after the change` }];
  return refuse('RepairDidNotHelp', `the change did not repair ${node}: ${fact}`, evidence);
}

function decideWithChoices(definition: ScriptedDefinition, input: DecisionInput) {
  const { observation, request } = input;
  const unknown = unknownChoices(observation, request.differences);
  if (unknown.length > 0)
    return refuse(
      'UnknownDifference',
      `no failing master has a difference with the ID ${listOf(unknown)}`,
      [],
    );
  return decideScripted(definition, { ...input, observation: withChoices(observation, request.differences) });
}

/** A scripted runbook with `repairsOutage`. Every worker has its definition, and its scripts are archived. */
export function outageRunbook(definition: ScriptedDefinition): ScriptedRunbook {
  const { name } = definition;
  return {
    ...scriptedRunbook(name),
    title: definition.title,
    purpose: definition.title.replace(/^\w+/, (verb) => `${verb.toLowerCase()}s`),
    definition,
    refusals,
    preflight: [],
    installation: {
      // An upgrade cannot continue until the outage is repaired.
      yieldsToUpgrade: () => false,
      ignoresManifests: true,
    },
    decide(input) {
      if (!input.policy.usesPods) return decideWithChoices(definition, input);
      const because = `${input.request.cluster} is reached through pods, which need the kubelet that ${name} restarts`;
      return refuse('RunbookNotApplicable', because, []);
    },
    steps,
    achieved: (plan) => ({ sentence: `${name} is complete on ${plan.target}.`, ...nextStepOf(plan) }),
  };
}
