import type { ProgramFault } from '../../cluster/host/configuration.ts';
import type { MasterObservation, Observation } from '../../cluster/observation.ts';
import type { FindingCode } from '../../diagnosis/finding.ts';
import type { PlatformName } from '../../platform/platform.ts';
import type { Change } from '../plan.ts';
import type { RunSeverity } from '../verdict.ts';
import type { DeclaredParameters, ParameterValues } from './parameters.ts';

/**
 * A runbook whose steps are scripts and verifications. They run on one master at a time, and the engine plans them.
 * `Values` is the type of its parameters' values.
 */
export interface ScriptedDefinition<Values = ParameterValues> {
  /** The workflow type, such as `RollingRestart`. */
  name: string;
  /** What the runbook does, in the imperative and without a final period. */
  title: string;
  /** It is refused on any other platform. */
  platforms: readonly PlatformName[];
  /**
   * For built-in runbooks that repair what is already down, and so need neither the API nor the other masters. Their
   * scripts are node scripts: `SCRIPT NODE run|rollback ARGS...`.
   */
  repairsOutage?: true;
  /** The plan shows their values, and scripts get them as variables: `keyName` is `CPR_PARAM_KEY_NAME`. */
  parameters?: DeclaredParameters;
  /**
   * How urgent a run is until a step fails. `info` opens no PagerDuty alert. Defaults to `critical`, or to `warning`
   * if a health check has proposed the run for findings that are only warnings.
   */
  severity?: RunSeverity;
  /** When a health check starts the runbook, with its default parameters. The plan still needs an approval. */
  proposeFor?: ProposalTriggers;
  /** A file of shared functions, which is sourced before each of the runbook's scripts. */
  library?: ScriptFile;
  /** Whether the steps must run on this master. `--node` narrows the selection further. */
  select: (master: MasterObservation, observation: Observation, parameters: Values) => boolean;
  /** Must hold on every selected master, before and after the approval. */
  preflight?: readonly AnyCondition<Values>[];
  /** Shown to approvers. It is part of the plan, so it must not contain times or other values that keep changing. */
  summary: (input: { nodes: string[]; observation: Observation; parameters: Values }) => ScriptedSummary;
  /** Steps, or phases of steps. The last step must be a `verifyStep`. */
  steps: readonly (ScriptStep<Values> | VerifyStep<Values> | Phase<Values>)[];
}

export interface ProposalTriggers {
  /** Findings of `cpr diagnose`, if they are critical or a warning. */
  findings?: readonly FindingCode[];
  /** The `alertname` of alerts that Alertmanager sends to `cpr serve`. */
  alerts?: readonly string[];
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

interface CommonCondition {
  /** What is true if the condition holds: `the Node is Ready`. */
  description: string;
  /** What to do if it fails as a preflight check. */
  advice?: string;
}

export interface Condition extends CommonCondition {
  /** Returns true, or why the condition does not hold. */
  check: (master: MasterObservation, observation: Observation) => true | string;
}

/** A condition that also uses the runbook's parameters. */
export interface ConditionWith<Values> extends CommonCondition {
  /** Returns true, or why the condition does not hold. */
  check: (master: MasterObservation, observation: Observation, parameters: Values) => true | string;
}

export interface ScriptCondition extends CommonCondition {
  /** Exits with 0 if the condition holds, and otherwise prints why not. It must change nothing. */
  script: ScriptFile;
  /** Fixed, because the script runs as root before anyone has approved its input. */
  args?: readonly string[];
  /** Defaults to 30; at most 120. */
  timeoutSeconds?: number;
}

export type AnyCondition<Values = ParameterValues> = ConditionWith<Values> | ScriptCondition;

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

interface GuardedScript<Values> {
  script: ScriptFile;
  /** Must hold on every other master of the cluster immediately before the script starts. */
  checkOthers?: readonly AnyCondition<Values>[];
}

export interface ScriptStep<Values = ParameterValues> extends CommonStep, GuardedScript<Values> {
  kind: 'script';
  /** For the script and its rollback. They are shown in the plan, so they must not be secret. */
  args?: (master: MasterObservation, observation: Observation, parameters: Values) => string[];
  changes: Change | ((master: MasterObservation, observation: Observation) => Change[]);
  /** `impossible` makes the plan irreversible. */
  rollback: (GuardedScript<Values> & { description: string }) | 'not needed' | 'impossible';
}

export interface VerifyStep<Values = ParameterValues> extends CommonStep {
  kind: 'verify';
  until: readonly [AnyCondition<Values>, ...AnyCondition<Values>[]];
  /** With `repairsOutage`: a timeout rolls the master back and ends the run, instead of waiting for a decision. */
  rollBackOnFailure?: true;
  /** With `repairsOutage`: the faults that the plan repairs. The wait also ends if only other faults remain. */
  repairs?: (master: MasterObservation, observation: Observation) => ProgramFault[];
}

export interface CopyStep extends CommonStep {
  kind: 'copy';
  /** The name of a file of at most 256 KiB, which an earlier step has written to `CPR_RUN_DIR` on the first master. */
  file: string;
}

export type ScriptedStep<Values = ParameterValues> = ScriptStep<Values> | VerifyStep<Values> | CopyStep;

/** Steps that are complete on all of their masters before the next step begins. */
export interface Phase<Values = ParameterValues> {
  kind: 'phase';
  on: 'each master' | 'first master';
  steps: readonly ScriptedStep<Values>[];
}

/** Runs a script as root on the master. The script must be idempotent, because an interrupted one runs again. */
export function scriptStep<Values = ParameterValues>(
  step: Omit<ScriptStep<Values>, 'kind'>,
): ScriptStep<Values> {
  return { ...step, kind: 'script' };
}

/** Waits until the conditions have held on the master for the cluster's soak time. */
export function verifyStep<Values = ParameterValues>(
  step: Omit<VerifyStep<Values>, 'kind'>,
): VerifyStep<Values> {
  return { ...step, kind: 'verify' };
}

/**
 * Copies a file from the first selected master's `CPR_RUN_DIR` to that of the others. The content passes only through
 * SSH and the worker's memory, so it may be secret. Use it within `onEachMaster`.
 */
export function copyStep(step: Omit<CopyStep, 'kind' | 'when'>): CopyStep {
  return { ...step, kind: 'copy' };
}

/** A condition that runs a read-only script as root on the master, also before the plan is approved. */
export function scriptCondition(condition: ScriptCondition): ScriptCondition {
  return condition;
}

/** Runs the steps on one selected master after another. The next phase begins when all of the masters are done. */
export function onEachMaster<Values = ParameterValues>(
  steps: readonly ScriptedStep<Values>[],
): Phase<Values> {
  return { kind: 'phase', on: 'each master', steps };
}

/** Runs the steps once for the cluster, on the first selected master. */
export function once<Values = ParameterValues>(
  steps: readonly (ScriptStep<Values> | VerifyStep<Values>)[],
): Phase<Values> {
  return { kind: 'phase', on: 'first master', steps };
}
