import type { ProgramFault } from '../../cluster/host/configuration.ts';
import type { Plan, RunParameters } from '../plan.ts';
import type { ScriptedSummary } from './definition.ts';
import { assignmentsOf, type ParameterValues } from './parameters.ts';

/** The plan contains everything that workflows and clients need, so they do not load the definition. */
export type ScriptedPlan = Plan<string, ScriptedParameters>;

export interface ScriptedParameters extends RunParameters {
  /** A hash of the runbook's module and scripts. Absent if it only has node scripts. */
  version?: string;
  /** How many masters the cluster has. */
  masters: number;
  summary: ScriptedSummary & { title: string };
  /** The value of every parameter that the runbook declares. Absent if it has none. */
  parameters?: ParameterValues;
  /** A key of `scripts`. */
  library?: string;
  /** By `<step>-<node>`. */
  actions: Record<string, PlannedAction>;
}

/** One step on one master. Scripts are keys of the plan's `scripts`. */
export interface PlannedAction {
  step: string;
  node: string;
  title: string;
  timeoutSeconds: number;
  script?: string;
  args?: string[];
  rollback?: string;
  /** The rollback has conditions, so it needs the approved version of the whole runbook. */
  rollbackChecksOthers?: true;
  irreversible?: true;
  copy?: { file: string; from: string };
  rollBackOnFailure?: true;
  repairs?: ProgramFault[];
}

/** The node scripts that run a runbook's own steps and conditions, and copy its files. */
export const scriptRunner = 'run-step.sh';
export const conditionRunner = 'run-condition.sh';
export const fileCopier = 'copy-file.sh';

export function isScriptedPlan(plan: Plan): plan is ScriptedPlan {
  return 'actions' in plan.pins;
}

export function parametersIn(plan: Plan | undefined): ParameterValues | undefined {
  return plan && isScriptedPlan(plan) ? plan.pins.parameters : undefined;
}

/** Empty if the plan has no parameters. */
export function describeParameters(plan: Plan): string {
  const assignments = assignmentsOf(parametersIn(plan));
  return assignments.length === 0 ? '' : `Parameters: ${assignments.join(', ')}`;
}
