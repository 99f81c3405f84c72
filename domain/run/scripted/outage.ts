import { listOf, sentenceCase } from '../../text.ts';
import type { ActivityResult, RunRef } from '../activities.ts';
import { type StepContext, upTo } from '../context.ts';
import { unknownChoices, withChoices } from '../difference-choices.ts';
import { createRefusers, type Refusal } from '../refusals.ts';
import type { DecisionInput, Runbook } from '../runbook.ts';
import type { ExecutableStep } from '../step.ts';
import type { Refuse } from '../verdict.ts';
import { decideScripted, scriptedRefusals } from './decide.ts';
import type { Action, ScriptedDefinition, ScriptedPlan } from './definition.ts';
import { minutesFor, scriptedRunbook } from './runbook.ts';

export interface RepairScriptInput extends RunRef {
  action: Action;
  mode: 'run' | 'rollback';
}

export interface VerifyRepairInput {
  cluster: string;
  runbook: string;
  action: Action;
  soakMs: number;
}

/** Not inferred from the implementation, which imports the runbooks. */
export interface RepairActivities {
  runRepairScript: (input: RepairScriptInput) => Promise<ActivityResult>;
  verifyRepair: (input: VerifyRepairInput) => Promise<ActivityResult>;
}

interface OutageContext extends StepContext<ScriptedPlan, RepairActivities> {
  /** The masters whose last verification has passed. A rollback would bring their outage back. */
  repaired: Set<string>;
  /** Returns the error that makes the engine roll back and end the run with this refusal. */
  withdraw(refusal: Refuse): Error;
}

export type OutageRunbook = Runbook<ScriptedPlan, DecisionInput, OutageContext, never>;

type PlannedStep = ExecutableStep<ScriptedPlan, OutageContext>;

const refusals = {
  ...scriptedRefusals,
  UnknownDifference: { handOver: 'Run `cpr diagnose -o wide` for the differences and their IDs.' },
  RepairDidNotHelp: {
    handOver:
      'Run `cpr diagnose -o wide` for the current error and the other differences, and choose among them with --keep or --revert. If a configuration manager controls the files, correct them there.',
  },
} satisfies Record<string, Refusal>;

const { refuse } = createRefusers(refusals);

/** The outage may last until the next master is repaired, so only the last verification gets the full soak time. */
const SHORT_SOAK_MS = 5000;

const title: PlannedStep['title'] = ({ pins }, name) => pins.actions[name]!.title;

const script: PlannedStep = {
  id: 'run',
  each: true,
  title,
  advice: (_plan, errorType) =>
    errorType === 'PreconditionFailed'
      ? 'Fix what the error reports, then retry. If a file has changed, abort and start again for a new plan.'
      : undefined,
  run(context, name) {
    const run = () => runScript(context, name, 'run');
    return context.plan.pins.actions[name]!.irreversible ? context.pastPointOfNoReturn(run) : run();
  },
  async rollback(context, name) {
    const { node } = context.plan.pins.actions[name]!;
    if (!context.repaired.has(node)) return await runScript(context, name, 'rollback');
    return { changed: false, kept: true, sentence: `The change on ${node} stays, because it was verified` };
  },
  rollbackApplies: ({ plan }, name) => plan.pins.actions[name]!.rollback !== undefined,
};

const verification: PlannedStep = {
  id: 'verify',
  each: true,
  title,
  verifies: true,
  advice: () =>
    'Run `cpr diagnose` for the current error. Retry to wait longer, or abort to roll back. If a configuration manager has reverted the change, correct the files there.',
  async run(context, name) {
    const { cluster, runbook, pins, steps } = context.plan;
    const action = pins.actions[name]!;
    const verifications = steps.filter((step) => !step.script);
    const later = verifications.slice(verifications.findIndex(({ id }) => id === `verify-${name}`) + 1);
    const soakMs = Math.min(context.soakMs, later.length === 0 ? Infinity : SHORT_SOAK_MS);
    try {
      const timeouts = upTo(minutesFor(action.timeoutSeconds + soakMs / 1000));
      const result = await context.activities.verifyRepair({ cluster, runbook, action, soakMs }, timeouts);
      if (!later.some(({ target }) => target === action.node)) context.repaired.add(action.node);
      return result;
    } catch (error) {
      const { type, message } = context.describeFailure(error);
      if (!action.rollBackOnFailure || type !== 'NotYetHealthy') throw error;
      const evidence = [{ fact: message, source: `observed on ${action.node} after the change` }];
      throw context.withdraw(
        refuse('RepairDidNotHelp', `the change did not repair ${action.node}: ${message}`, evidence),
      );
    }
  },
};

function runScript({ plan, activities }: OutageContext, name: string, mode: 'run' | 'rollback') {
  const { runId, scripts, actions } = plan.pins;
  const action = actions[name]!;
  const input = { cluster: plan.cluster, node: action.node, runId, scripts, action, mode };
  return activities.runRepairScript(input, upTo(minutesFor(action.timeoutSeconds)));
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
export function outageRunbook(definition: ScriptedDefinition): OutageRunbook {
  const { name } = definition;
  return {
    ...scriptedRunbook(name),
    title: definition.title,
    purpose: definition.title.replace(/^\w+/, (verb) => `${verb.toLowerCase()}s`),
    definition,
    refusals,
    preflight: [],
    // No upgrade can go on without the repair.
    yieldsToUpgrade: () => false,
    ignoresManifests: true,
    decide(input) {
      if (!input.policy.usesPods) return decideWithChoices(definition, input);
      const because = `${input.request.cluster} is reached through pods, which need the kubelet that ${name} restarts`;
      return refuse('RunbookNotApplicable', because, []);
    },
    steps: [script, verification],
    achieved: ({ target, pins: { summary } }) => ({
      sentence: `${name} is complete on ${target}.`,
      ...(summary.afterwards && { handOver: sentenceCase(summary.afterwards) }),
    }),
  };
}
