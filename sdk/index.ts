import { defineRunbook as defineAnyRunbook } from '../domain/run/define-runbook.ts';
import type { ScriptedDefinition } from '../domain/run/scripted/definition.ts';

export type { MasterObservation, Observation } from '../domain/cluster/observation.ts';
export { apiServerHealthy, etcdHealthy, nodeReady } from '../domain/run/scripted/conditions.ts';
export { type Condition, scriptStep, verifyStep } from '../domain/run/scripted/definition.ts';

/** Defines a custom runbook. Export the result from a module that the inventory lists: see `cpr explain custom-runbooks`. */
export const defineRunbook: (definition: ScriptedDefinition) => { name: string } = defineAnyRunbook;
