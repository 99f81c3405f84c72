import type { MasterObservation, Observation } from '../../cluster/observation.ts';
import { evidenceFrom } from '../../cluster/reading.ts';
import { onPlatform, platformOf } from '../../platform/index.ts';
import { listOf } from '../../text.ts';
import type { PlanStep } from '../plan.ts';
import { checkEtcdData } from '../preflight/masters.ts';
import { commonRefusals, createRefusers, type Refusal } from '../refusals.ts';
import type { DecisionInput } from '../runbook.ts';
import { planStep, type StepText } from '../step.ts';
import { type Decision, propose, type Refuse } from '../verdict.ts';
import { checkMayChange, evaluateConditions } from './conditions.ts';
import type { Action, ScriptedDefinition, ScriptedPlan, ScriptStep, VerifyStep } from './definition.ts';

export const scriptedRefusals = {
  ...commonRefusals,
  RunbookUnavailable: {
    handOver: 'Correct the runbook or `runbooks` in the inventory, then restart the worker.',
  },
  RunbookNotApplicable: {
    handOver: 'A custom runbook needs one of its `platforms`, and SSH access to the masters.',
  },
  NoNodeSelected: { handOver: 'No action needed.' },
  PreflightCheckFailed: {
    handOver: 'Fix what the check reports, then try again.',
    reobserve: 'was-shown',
  },
} satisfies Record<string, Refusal>;

export const { refuse } = createRefusers(scriptedRefusals);

export interface ScriptedDecision extends DecisionInput {
  version: string;
}

/** Throws whatever the definition's own functions throw. */
export function decideScripted(
  definition: ScriptedDefinition,
  input: ScriptedDecision,
): Decision<ScriptedPlan> {
  const { name, preflight = [] } = definition;
  const { observation } = input;
  const targets = selectMasters(definition, input);
  if ('kind' in targets) return targets;
  const results = targets.map((target) => evaluateConditions(preflight, target, observation));
  const source = `the preflight checks of ${name}`;
  const missing = results.flatMap((result) => result.missing);
  if (missing.length > 0)
    return refuse('PreflightCheckFailed', `${name} ${missing[0]}`, evidenceFrom(source, missing));
  for (const target of targets) {
    const failure = checkMayChange(target, observation) ?? checkEtcdData({ target });
    if (failure) return refuse(failure.reason, failure.because, failure.evidence);
  }
  const passed = results.flatMap(({ proofs }) => proofs);
  return propose(buildPlan(definition, input, targets), evidenceFrom(source, passed));
}

function selectMasters(
  { name, platforms, select }: ScriptedDefinition,
  { observation, request: { cluster, node } }: DecisionInput,
): MasterObservation[] | Refuse {
  const platform = platformOf(observation);
  if (!platforms.includes(platform.name))
    return refuse('RunbookNotApplicable', `${name} does not support ${platform.title}`, []);
  const candidates = observation.masters.filter((master) => master.name === (node ?? master.name));
  if (candidates.length === 0) return refuse('UnknownNode', `${cluster} has no master ${node}`, []);
  // Otherwise `select` would take a master that it knows nothing about for one that needs nothing.
  for (const { name: master, kubelet } of candidates) {
    if (kubelet.known) continue;
    const reason =
      (kubelet.cause ?? 'NodeUnreachable') === 'NodeUnreachable' ? 'NodeUnreachable' : 'EvidenceIncomplete';
    return refuse(reason, `${master} could not be inspected: ${kubelet.why}`, []);
  }
  const selected = candidates.filter((master) => {
    // A promise or a reason would select every master.
    const result: unknown = select(master, observation);
    if (typeof result !== 'boolean') throw new TypeError('select must return true or false');
    return result;
  });
  if (selected.length > 0) return selected;
  return refuse('NoNodeSelected', `${name} has nothing to do on ${node ?? cluster}`, []);
}

function buildPlan(
  { name, title, summary, steps }: ScriptedDefinition,
  { observation, runId, scripts, version }: ScriptedDecision,
  targets: MasterObservation[],
): ScriptedPlan {
  const nodes = targets.map((target) => target.name);
  const { problem, plan, impact } = summary({ nodes, observation });
  requireStrings('the problem, plan and impact of the summary', [problem, plan, impact]);
  const actions: Record<string, Action> = {};
  const params = {
    runId,
    scripts,
    ...onPlatform(observation),
    version,
    masters: observation.masters.length,
    summary: { title, problem, plan, impact },
    actions,
  };
  const planned = targets.flatMap((target) =>
    steps.map((step): PlanStep => {
      const key = `${step.id}-${target.name}`;
      if (key in actions) throw new TypeError(`two steps would have the ID ${key}`);
      const action = actionOf(name, step, target, observation);
      actions[key] = action;
      const kind = action.script
        ? { id: 'run', script: action.script }
        : ({ id: 'verify', verifies: true } as const);
      return planStep({ ...kind, text: () => textOf(step, action) }, { pins: params }, target.name, key);
    }),
  );
  const firstIrreversible = planned.find(({ risk }) => risk === 'irreversible');
  if (firstIrreversible) firstIrreversible.pointOfNoReturn = true;
  return {
    runbook: name,
    cluster: observation.cluster,
    target: nodes.length === 1 ? nodes[0]! : observation.cluster,
    because: problem,
    steps: planned,
    proof: [planned.at(-1)!.proof],
    residualRisk: [
      `The scripts' logs and files stay in /var/lib/cpr-runbooks/${runId} on ${listOf(nodes)} until you delete them.`,
    ],
    pins: params,
  };
}

function actionOf(
  runbook: string,
  step: ScriptStep | VerifyStep,
  master: MasterObservation,
  observation: Observation,
): Action {
  const { id, title, timeoutSeconds = 300 } = step;
  const common = { step: id, node: master.name, title: `${title} on ${master.name}`, timeoutSeconds };
  if (step.kind === 'verify') return common;
  const { script, rollback } = step;
  const args = step.args ? step.args(master, observation) : [];
  requireStrings(`the args of step ${id}`, args);
  return {
    ...common,
    script: `${runbook}/${script}`,
    args,
    ...(typeof rollback === 'object' && { rollback: `${runbook}/${rollback.script}` }),
    ...(rollback === 'impossible' && { irreversible: true }),
  };
}

function textOf(step: ScriptStep | VerifyStep, { title, args = [] }: Action): StepText {
  if (step.kind === 'verify')
    return { sentence: title, proof: listOf(step.until.map(({ description }) => description)) };
  const { script, changes, rollback } = step;
  const sentence = args.length === 0 ? title : `${title}, with the arguments ${JSON.stringify(args)}`;
  const text = { sentence, changes, proof: `${script} exits with code 0` };
  if (rollback === 'impossible') return { ...text, risk: 'irreversible' };
  return {
    ...text,
    undo: rollback === 'not needed' ? rollback : `${rollback.description} (${rollback.script})`,
  };
}

/** An empty argument could turn the path of one file into that of its directory. */
function requireStrings(what: string, values: unknown): void {
  if (!Array.isArray(values) || !values.every((value) => typeof value === 'string' && /^[^\0]+$/.test(value)))
    throw new TypeError(`${what} must be non-empty strings`);
}
