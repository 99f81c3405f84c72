import type { MasterObservation } from '../../cluster/observation.ts';
import { evidenceFrom, type Reading } from '../../cluster/reading.ts';
import { platformOf } from '../../platform/index.ts';
import { checkEtcdData } from '../preflight/masters.ts';
import { commonRefusals, createRefusers, type Refusal } from '../refusals.ts';
import type { DecisionInput } from '../runbook.ts';
import { type Decision, propose, type Refuse } from '../verdict.ts';
import { buildPlan } from './build-plan.ts';
import { checkMayChange, evaluateConditions, type ScriptResults } from './conditions.ts';
import type { ScriptedDefinition } from './definition.ts';
import { type ParameterValues, resolveParameters } from './parameters.ts';
import type { ScriptedPlan } from './plan.ts';
import { hasPhases } from './structure.ts';

export const scriptedRefusals = {
  ...commonRefusals,
  RunbookUnavailable: {
    nextStep: 'Correct the runbook or `runbooks` in the inventory, then restart the worker.',
  },
  RunbookNotApplicable: {
    nextStep: 'This runbook needs one of its `platforms`, and SSH access to the masters.',
  },
  // One observation can miss a fault, such as that of a program which has just restarted and has not exited again yet.
  NoNodeSelected: { nextStep: 'No action needed.', reobserve: 'was-shown' },
  PreflightCheckFailed: {
    nextStep: 'Fix what the check reports, then try again.',
    reobserve: 'was-shown',
  },
} satisfies Record<string, Refusal>;

export const { refuse } = createRefusers(scriptedRefusals);

export interface ScriptedDecision extends DecisionInput {
  version?: string;
  scriptResults?: ScriptResults;
}

/** Throws whatever the definition's own functions throw. */
export function decideScripted(
  definition: ScriptedDefinition,
  input: ScriptedDecision,
): Decision<ScriptedPlan> {
  const { name, repairsOutage, preflight = [] } = definition;
  const { observation, scriptResults } = input;
  const resolved = resolveParameters(definition.parameters, input.request.parameters);
  if ('errors' in resolved)
    return refuseRequest(
      `the parameters of ${name} are invalid: ${resolved.errors.join('; ')}`,
      'Start it again with valid parameters.',
    );
  const parameters = resolved.values;
  const targets = checkApplicable(definition, input) ?? selectMasters(definition, input, parameters);
  if ('kind' in targets) return targets;
  const results = targets.flatMap((target) =>
    preflight.map((condition) =>
      Object.assign(evaluateConditions([condition], target, observation, { parameters, scriptResults }), {
        condition,
      }),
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
  return propose(buildPlan(definition, { ...input, targets, parameters }), evidenceFrom(source, passed));
}

function checkApplicable(
  definition: ScriptedDefinition,
  { observation, request }: DecisionInput,
): Refuse | undefined {
  const { name, platforms } = definition;
  const platform = platformOf(observation);
  if (!platforms.includes(platform.name))
    return refuse('RunbookNotApplicable', `${name} does not support ${platform.title}`, []);
  if (request.node === undefined || !hasPhases(definition)) return undefined;
  const because = `${name} orders its steps across the masters, so it cannot be limited to one of them`;
  return refuseRequest(because, 'Start it again without `--node`.');
}

function refuseRequest(because: string, nextStep: string): Refuse {
  return { ...refuse('RunbookNotApplicable', because, []), handOver: nextStep };
}

function selectMasters(
  { name, select, repairsOutage }: ScriptedDefinition,
  { observation, request: { cluster, node } }: DecisionInput,
  parameters: ParameterValues,
): MasterObservation[] | Refuse {
  const candidates = observation.masters.filter((master) => master.name === (node ?? master.name));
  if (candidates.length === 0) return refuse('UnknownNode', `${cluster} has no master ${node}`, []);
  const selects = (master: MasterObservation) => select(master, observation, parameters);
  // An uninspected master is refused, because `select` would otherwise conclude that it needs no repair.
  const refusalOf = (master: MasterObservation) =>
    refuseUnread(master, master.kubelet) ??
    (master.host?.known === false && (repairsOutage || readsHost(selects, master))
      ? refuseUnread(master, master.host)
      : undefined);
  const [uninspected] = candidates.flatMap((master) => refusalOf(master) ?? []);
  // During an outage, an unreachable master must not block the repair of the others, which may restore quorum.
  if (uninspected && !repairsOutage) return uninspected;
  const selected = candidates.filter((master) => {
    if (refusalOf(master)) return false;
    // A promise or a string is truthy, and would select every master.
    const result: unknown = selects(master);
    if (typeof result !== 'boolean') throw new TypeError('select must return true or false');
    return result;
  });
  if (selected.length > 0) return selected;
  return uninspected ?? refuse('NoNodeSelected', `${name} has nothing to do on ${node ?? cluster}`, []);
}

/** A custom runbook that does not use the host must keep working when the host cannot be read. */
function readsHost(selects: (master: MasterObservation) => unknown, master: MasterObservation): boolean {
  let isRead = false;
  const get = () => {
    isRead = true;
    return master.host;
  };
  try {
    selects(Object.defineProperty({ ...master }, 'host', { get }));
  } catch {
    // Either the unknown host has caused the error, or the real call throws it again.
  }
  return isRead;
}

function refuseUnread({ name }: MasterObservation, reading: Reading<unknown>): Refuse | undefined {
  if (reading.known) return undefined;
  const reason =
    (reading.cause ?? 'NodeUnreachable') === 'NodeUnreachable' ? 'NodeUnreachable' : 'EvidenceIncomplete';
  return refuse(reason, `${name} could not be inspected: ${reading.why}`, []);
}
