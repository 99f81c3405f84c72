import { defineRunbook as defineAnyRunbook } from '../domain/run/define-runbook.ts';
import type { Change } from '../domain/run/plan.ts';
import * as scripted from '../domain/run/scripted/definition.ts';
import type { DeclaredParameters, ParametersOf, ParameterValues } from '../domain/run/scripted/parameters.ts';

export type { MasterObservation, Observation } from '../domain/cluster/observation.ts';
export { apiServerHealthy, etcdHealthy, nodeReady } from '../domain/run/scripted/conditions.ts';
export { copyStep, once, onEachMaster, scriptCondition } from '../domain/run/scripted/definition.ts';
export type { Condition, ConditionWith, ScriptCondition } from '../domain/run/scripted/definition.ts';
export type { Parameter, ParametersOf } from '../domain/run/scripted/parameters.ts';

type Custom<T> = Omit<T, 'kind' | 'repairsOutage' | 'when' | 'rollBackOnFailure' | 'repairs'>;

/** Runs a script as root on the master. The script must be idempotent, because an interrupted one runs again. */
export const scriptStep: <Values = ParameterValues>(
  step: Custom<scripted.ScriptStep<Values>> & { changes: Change },
) => scripted.ScriptStep<Values> = scripted.scriptStep;

/** Waits until the conditions have held on the master for the cluster's soak time. */
export const verifyStep: <Values = ParameterValues>(
  step: Custom<scripted.VerifyStep<Values>>,
) => scripted.VerifyStep<Values> = scripted.verifyStep;

/** Defines a custom runbook. Export the result from a module that the inventory lists: see `cpr explain custom-runbooks`. */
export function defineRunbook<const Declared extends DeclaredParameters = DeclaredParameters>(
  definition: Custom<scripted.ScriptedDefinition<NoInfer<ParametersOf<Declared>>>> & {
    parameters?: Declared;
  },
): { name: string } {
  // The engine validates the values against `parameters` before it passes them to the definition's functions.
  return defineAnyRunbook(definition as unknown as scripted.ScriptedDefinition);
}
