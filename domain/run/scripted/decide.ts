import type { MasterObservation, Observation } from '../../cluster/observation.ts';
import { evidenceFrom } from '../../cluster/reading.ts';
import { onPlatform, platformOf } from '../../platform/index.ts';
import { listOf } from '../../text.ts';
import type { PlanStep } from '../plan.ts';
import { checkEtcdData } from '../preflight/masters.ts';
import { commonRefusals, createRefusers, type Refusal } from '../refusals.ts';
import type { DecisionInput } from '../runbook.ts';
import { pinScripts, planStep, type StepText } from '../step.ts';
import { type Decision, propose, type Refuse } from '../verdict.ts';
import { checkMayChange, evaluateConditions } from './conditions.ts';
import type {
  PlannedAction,
  ScriptedDefinition,
  ScriptedPlan,
  ScriptStep,
  VerifyStep,
} from './definition.ts';

export const scriptedRefusals = {
  ...commonRefusals,
  RunbookUnavailable: {
    nextStep: 'Correct the runbook or `runbooks` in the inventory, then restart the worker.',
  },
  RunbookNotApplicable: {
    nextStep: 'This runbook needs one of its `platforms`, and SSH access to the masters.',
  },
  NoNodeSelected: { nextStep: 'No action needed.' },
  PreflightCheckFailed: {
    nextStep: 'Fix what the check reports, then try again.',
    reobserve: 'was-shown',
  },
} satisfies Record<string, Refusal>;

export const { refuse } = createRefusers(scriptedRefusals);

export interface ScriptedDecision extends DecisionInput {
  version?: string;
}

/** Throws whatever the definition's own functions throw. */
export function decideScripted(
  definition: ScriptedDefinition,
  input: ScriptedDecision,
): Decision<ScriptedPlan> {
  const { name, repairsOutage, preflight = [] } = definition;
  const { observation } = input;
  const targets = selectMasters(definition, input);
  if ('kind' in targets) return targets;
  const results = targets.flatMap((target) =>
    preflight.map((condition) =>
      Object.assign(evaluateConditions([condition], target, observation), { condition }),
    ),
  );
  const source = `the preflight checks of ${name}`;
  const missing = results.flatMap((result) => result.missing);
  if (missing.length > 0) {
    const refusal = refuse('PreflightCheckFailed', `${name} ${missing[0]}`, evidenceFrom(source, missing));
    const advice = results.find((result) => result.missing.length > 0)?.condition.advice;
    return { ...refusal, handOver: advice ?? refusal.handOver };
  }
  for (const target of targets) {
    const failure =
      (repairsOutage ? undefined : checkMayChange(target, observation)) ?? checkEtcdData({ target });
    if (failure) return refuse(failure.reason, failure.because, failure.evidence);
  }
  const passed = results.flatMap(({ proofs }) => proofs);
  return propose(buildPlan(definition, input, targets), evidenceFrom(source, passed));
}

function selectMasters(
  { name, platforms, select, repairsOutage }: ScriptedDefinition,
  { observation, request: { cluster, node } }: DecisionInput,
): MasterObservation[] | Refuse {
  const platform = platformOf(observation);
  if (!platforms.includes(platform.name))
    return refuse('RunbookNotApplicable', `${name} does not support ${platform.title}`, []);
  const candidates = observation.masters.filter((master) => master.name === (node ?? master.name));
  if (candidates.length === 0) return refuse('UnknownNode', `${cluster} has no master ${node}`, []);
  // An uninspected master is refused, because `select` would otherwise conclude that it needs no repair.
  const [uninspected] = candidates.flatMap((master) => refuseUninspected(master) ?? []);
  // During an outage, an unreachable master must not block the repair of the others, which may restore quorum.
  if (uninspected && !repairsOutage) return uninspected;
  const selected = candidates.filter((master) => {
    if (refuseUninspected(master)) return false;
    // A promise or a string is truthy, and would select every master.
    const result: unknown = select(master, observation);
    if (typeof result !== 'boolean') throw new TypeError('select must return true or false');
    return result;
  });
  if (selected.length > 0) return selected;
  return uninspected ?? refuse('NoNodeSelected', `${name} has nothing to do on ${node ?? cluster}`, []);
}

function refuseUninspected({ name, kubelet, host }: MasterObservation): Refuse | undefined {
  const failed = [kubelet, host].find((reading) => reading?.known === false);
  if (!failed) return undefined;
  const reason =
    (failed.cause ?? 'NodeUnreachable') === 'NodeUnreachable' ? 'NodeUnreachable' : 'EvidenceIncomplete';
  return refuse(reason, `${name} could not be inspected: ${failed.why}`, []);
}

function buildPlan(
  { name, title, summary, steps, repairsOutage }: ScriptedDefinition,
  { observation, runId, scripts, version }: ScriptedDecision,
  targets: MasterObservation[],
): ScriptedPlan {
  const nodes = targets.map((target) => target.name);
  const { problem, plan, impact, afterwards } = summary({ nodes, observation });
  requireStrings('the problem, plan and impact of the summary', [problem, plan, impact]);
  const actions: Record<string, PlannedAction> = {};
  const params = {
    runId,
    scripts,
    ...onPlatform(observation),
    ...(version && { version }),
    masters: observation.masters.length,
    summary: { title, problem, plan, impact, ...(afterwards && { afterwards }) },
    actions,
  };
  const planned = targets.flatMap((target) =>
    steps
      .filter(({ when }) => when?.(target, observation) ?? true)
      .map((step): PlanStep => {
        const key = `${step.id}-${target.name}`;
        if (key in actions) throw new TypeError(`two steps would have the ID ${key}`);
        const action = actionOf(repairsOutage ? '' : `${name}/`, step, target, observation);
        actions[key] = action;
        const kind = action.script
          ? { id: 'run', script: action.script }
          : ({ id: 'verify', verifies: true } as const);
        // A built-in runbook's arguments are not shown, because its list of changes already describes their effect.
        const shown = repairsOutage ? { title: action.title } : action;
        const text = () => textOf(step, shown, target, observation);
        return planStep({ ...kind, text }, { pins: params }, target.name, key);
      }),
  );
  const firstIrreversible = planned.find(({ risk }) => risk === 'irreversible');
  if (firstIrreversible) firstIrreversible.pointOfNoReturn = true;
  const used = Object.values(actions).flatMap(({ script = [], rollback = [] }) => [script, rollback].flat());
  return {
    runbook: name,
    cluster: observation.cluster,
    target: nodes.length === 1 ? nodes[0]! : observation.cluster,
    because: problem,
    steps: planned,
    proof: [planned.findLast(({ script }) => !script)!.proof],
    residualRisk: [
      `The scripts' logs and files stay in /var/lib/cpr-runbooks/${runId} on ${listOf(nodes)} until you delete them.`,
    ],
    // A custom runbook is given only its own scripts and their runner.
    pins: repairsOutage ? { ...params, scripts: pinScripts(scripts, used) } : params,
  };
}

function actionOf(
  folder: string,
  step: ScriptStep | VerifyStep,
  master: MasterObservation,
  observation: Observation,
): PlannedAction {
  const { id, title, timeoutSeconds = 300 } = step;
  const common = { step: id, node: master.name, title: `${title} on ${master.name}`, timeoutSeconds };
  if (step.kind === 'verify') {
    const { rollBackOnFailure, repairs } = step;
    return {
      ...common,
      ...(rollBackOnFailure && { rollBackOnFailure }),
      ...(repairs && {
        repairs: repairs(master, observation),
        timeoutSeconds: timeoutSeconds * platformOf(observation).startupFactor,
      }),
    };
  }
  const { script, rollback } = step;
  const args = step.args ? step.args(master, observation) : [];
  requireStrings(`the args of step ${id}`, args);
  return {
    ...common,
    script: `${folder}${script}`,
    args,
    ...(typeof rollback === 'object' && { rollback: `${folder}${rollback.script}` }),
    ...(rollback === 'impossible' && { irreversible: true }),
  };
}

function textOf(
  step: ScriptStep | VerifyStep,
  { title, args = [] }: Pick<PlannedAction, 'title' | 'args'>,
  master: MasterObservation,
  observation: Observation,
): StepText {
  if (step.kind === 'verify')
    return { sentence: title, proof: listOf(step.until.map(({ description }) => description)) };
  const { script, rollback } = step;
  const changes = typeof step.changes === 'function' ? step.changes(master, observation) : step.changes;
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
