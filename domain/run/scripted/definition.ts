import type { ProgramFault } from '../../cluster/host/configuration.ts';
import type { MasterObservation, Observation } from '../../cluster/observation.ts';
import type { PlatformName } from '../../platform/platform.ts';
import type { Change, Plan, RunParameters } from '../plan.ts';

/** A runbook whose steps are scripts and verifications. They run on one master at a time, and the engine plans them. */
export interface ScriptedDefinition {
  /** The workflow type, such as `RollingRestart`. */
  name: string;
  /** What the runbook does, in the imperative and without a final period. */
  title: string;
  /** It is refused on any other platform. */
  platforms: readonly PlatformName[];
  /**
   * For built-in runbooks that repair what is already down, and so need neither the API nor the other masters. Their
   * observations include each master's `host`, and their scripts are node scripts: `SCRIPT NODE run|rollback ARGS...`.
   */
  repairsOutage?: true;
  /** Whether the steps must run on this master. `--node` narrows the selection further. */
  select: (master: MasterObservation, observation: Observation) => boolean;
  /** Must hold on every selected master, before and after the approval. */
  preflight?: readonly Condition[];
  /** Shown to approvers. It is part of the plan, so it must not contain times or other values that keep changing. */
  summary: (input: { nodes: string[]; observation: Observation }) => ScriptedSummary;
  /** The last one must be a `verifyStep`. */
  steps: readonly (ScriptStep | VerifyStep)[];
}

export interface ScriptedSummary {
  /** Why the runbook is needed. */
  problem: string;
  /** What will be done. */
  plan: string;
  /** The disruption while it runs. */
  impact: string;
  /** What is left for a person to do. */
  afterwards?: string;
}

export interface Condition {
  /** What is true if the condition holds: `the Node is Ready`. */
  description: string;
  /** Returns true, or why the condition does not hold. */
  check: (master: MasterObservation, observation: Observation) => true | string;
  /** What to do if it fails as a preflight check. */
  advice?: string;
}

interface CommonStep {
  /** Lowercase letters, digits and dashes. */
  id: string;
  /** In the imperative. The master's name is appended. */
  title: string;
  /** Defaults to 300; at most 3600. */
  timeoutSeconds?: number;
  /** Whether the master needs the step. Defaults to always. */
  when?: (master: MasterObservation, observation: Observation) => boolean;
}

/** The name of a Bash script in the runbook's folder. */
type ScriptFile = `${string}.sh`;

export interface ScriptStep extends CommonStep {
  kind: 'script';
  script: ScriptFile;
  /** For the script and its rollback. They are shown in the plan, so they must not be secret. */
  args?: (master: MasterObservation, observation: Observation) => string[];
  changes: Change | ((master: MasterObservation, observation: Observation) => Change[]);
  /** `impossible` makes the plan irreversible. */
  rollback: { script: ScriptFile; description: string } | 'not needed' | 'impossible';
}

export interface VerifyStep extends CommonStep {
  kind: 'verify';
  until: readonly [Condition, ...Condition[]];
  /** With `repairsOutage`: a timeout rolls the master back and ends the run, instead of waiting for a decision. */
  rollBackOnFailure?: true;
  /** With `repairsOutage`: the faults that the plan repairs. The wait also ends if only other faults remain. */
  repairs?: (master: MasterObservation, observation: Observation) => ProgramFault[];
}

/** Runs a script as root on the master. The script must be idempotent, because an interrupted one runs again. */
export function scriptStep(step: Omit<ScriptStep, 'kind'>): ScriptStep {
  return { ...step, kind: 'script' };
}

/** Waits until the conditions have held on the master for the cluster's soak time. */
export function verifyStep(step: Omit<VerifyStep, 'kind'>): VerifyStep {
  return { ...step, kind: 'verify' };
}

/** The plan contains everything that workflows and clients need, so they do not load the definition. */
export type ScriptedPlan = Plan<string, ScriptedParameters>;

export interface ScriptedParameters extends RunParameters {
  /** A hash of the runbook's module and scripts. Absent if it only has node scripts. */
  version?: string;
  /** How many masters the cluster has. */
  masters: number;
  summary: ScriptedSummary & { title: string };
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
  irreversible?: true;
  rollBackOnFailure?: true;
  repairs?: ProgramFault[];
}

/** The node script that runs a runbook's own scripts. */
export const scriptRunner = 'run-step.sh';
