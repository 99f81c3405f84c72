import type { MasterObservation, Observation } from '../../cluster/observation.ts';
import { onPlatform, platformOf } from '../../platform/index.ts';
import { listOf } from '../../text.ts';
import type { PlanStep } from '../plan.ts';
import { pinScripts, planStep, type StepText } from '../step.ts';
import type { ScriptedDefinition, ScriptedStep, ScriptStep } from './definition.ts';
import type { ParameterValues } from './parameters.ts';
import { fileCopier, type PlannedAction, type ScriptedPlan } from './plan.ts';
import { conditionsOnOthers, phasesOf } from './structure.ts';

export interface PlanInput {
  observation: Observation;
  /** The selected masters, in the order of the inventory. */
  targets: MasterObservation[];
  parameters: ParameterValues;
  runId: string;
  scripts: Record<string, string>;
  version?: string;
}

/** One step on one master. */
interface Placement<Step = ScriptedStep> {
  step: Step;
  master: MasterObservation;
}

/** A field is set only if the runbook uses its feature, so that the digests of other plans stay the same. */
export function buildPlan(definition: ScriptedDefinition, input: PlanInput): ScriptedPlan {
  const { name, title, summary, library, repairsOutage } = definition;
  const { observation, targets, parameters, runId, scripts, version } = input;
  const nodes = targets.map((target) => target.name);
  const { problem, plan, impact, afterwards } = summary({ nodes, observation, parameters });
  requireStrings('the problem, plan and impact of the summary', [problem, plan, impact]);
  const actions: Record<string, PlannedAction> = {};
  const params = {
    runId,
    scripts,
    ...onPlatform(observation),
    ...(version && { version }),
    masters: observation.masters.length,
    summary: { title, problem, plan, impact, ...(afterwards && { afterwards }) },
    ...(Object.keys(parameters).length > 0 && { parameters }),
    ...(library && { library: `${name}/${library}` }),
    actions,
  };
  const planned = placeSteps(definition, input).map((placement): PlanStep => {
    const { step, master } = placement;
    const key = `${step.id}-${master.name}`;
    if (key in actions) throw new TypeError(`two steps would have the ID ${key}`);
    const action = actionOf(repairsOutage ? '' : `${name}/`, placement, input);
    actions[key] = action;
    const kind = action.script
      ? { id: 'run', script: action.script }
      : ({ id: 'verify', verifies: true } as const);
    // A built-in runbook's arguments are not shown, because its list of changes already describes their effect.
    const shown = repairsOutage ? { title: action.title } : action;
    return planStep(
      { ...kind, text: () => textOf(placement, shown, input) },
      { pins: params },
      master.name,
      key,
    );
  });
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
    // A custom runbook is given only its own scripts and their runners.
    pins: repairsOutage ? { ...params, scripts: pinScripts(scripts, used) } : params,
  };
}

function placeSteps(definition: ScriptedDefinition, { targets, observation }: PlanInput): Placement[] {
  const isNeeded = ({ step, master }: Placement) =>
    step.kind === 'copy' ? master !== targets[0] : (step.when?.(master, observation) ?? true);
  return phasesOf(definition)
    .flatMap(({ on, steps }) =>
      (on === 'first master' ? targets.slice(0, 1) : targets).flatMap((master) =>
        steps.map((step) => ({ step, master })),
      ),
    )
    .filter(isNeeded);
}

function actionOf(folder: string, { step, master }: Placement, input: PlanInput): PlannedAction {
  const { observation, targets } = input;
  const { id, title, timeoutSeconds = 300 } = step;
  const common = { step: id, node: master.name, title: `${title} on ${master.name}`, timeoutSeconds };
  if (step.kind === 'script') return { ...common, ...scriptsOf(folder, { step, master }, input) };
  if (step.kind === 'copy') {
    const copy = { file: step.file, from: targets[0]!.name };
    return { ...common, title: `${title} to ${master.name}`, script: fileCopier, rollback: fileCopier, copy };
  }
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

function scriptsOf(
  folder: string,
  { step, master }: Placement<ScriptStep>,
  { observation, parameters }: PlanInput,
): Partial<PlannedAction> {
  const { id, script, rollback } = step;
  const args = step.args ? step.args(master, observation, parameters) : [];
  requireStrings(`the args of step ${id}`, args);
  return {
    script: `${folder}${script}`,
    args,
    ...(typeof rollback === 'object' && { rollback: `${folder}${rollback.script}` }),
    ...(conditionsOnOthers(step, 'rollback').length > 0 && { rollbackChecksOthers: true }),
    ...(rollback === 'impossible' && { irreversible: true }),
  };
}

function textOf(
  { step, master }: Placement,
  { title, args = [] }: Pick<PlannedAction, 'title' | 'args'>,
  { observation, targets }: PlanInput,
): StepText {
  if (step.kind === 'verify')
    return { sentence: title, proof: listOf(step.until.map(({ description }) => description)) };
  if (step.kind === 'copy')
    return {
      sentence: title,
      changes: {
        what: `${step.file} in the run's directory`,
        from: 'absent',
        to: `as on ${targets[0]!.name}`,
      },
      proof: 'the copy has the same content',
      undo: 'the copy is deleted',
    };
  const { script, rollback } = step;
  const changes = typeof step.changes === 'function' ? step.changes(master, observation) : step.changes;
  const call = args.length === 0 ? title : `${title}, with the arguments ${JSON.stringify(args)}`;
  const text = { sentence: call + provisoOf(step, 'run'), changes, proof: `${script} exits with code 0` };
  if (rollback === 'impossible') return { ...text, risk: 'irreversible' };
  if (rollback === 'not needed') return { ...text, undo: rollback };
  return { ...text, undo: `${rollback.description} (${rollback.script})${provisoOf(step, 'rollback')}` };
}

function provisoOf(step: ScriptStep, mode: 'run' | 'rollback'): string {
  const descriptions = conditionsOnOthers(step, mode).map(({ description }) => description);
  return descriptions.length === 0 ? '' : `, if ${listOf(descriptions)} on the other masters`;
}

/** An empty argument could turn the path of one file into that of its directory. */
function requireStrings(what: string, values: unknown): void {
  if (!Array.isArray(values) || !values.every((value) => typeof value === 'string' && /^[^\0]+$/.test(value)))
    throw new TypeError(`${what} must be non-empty strings`);
}
