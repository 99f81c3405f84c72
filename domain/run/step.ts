import type { NodeScriptName } from '../../activities/node-scripts/scripts.ts';
import type { ActivityResult } from './activities.ts';
import type { Change, Plan, PlanStep, RunParameters } from './plan.ts';

/**
 * One step of a runbook: when it is needed, the text that users approve, and how it runs. `Input` is the plan input; `S`
 * is the step context.
 */
export interface Step<Input extends { pins: RunParameters }, S> extends ExecutableStep<
  Plan<string, Input['pins']>,
  S
> {
  /** Plans the step once per name. */
  each?: (input: Input) => string[];
  /** Defaults to always. */
  when?: (input: Input) => boolean;
  text: (input: Input, name: string) => StepText;
}

/** What the engine needs to run a planned step, to roll it back, and to advise on its failure. */
export interface ExecutableStep<P, S> {
  /** Never changes: approved plans and recorded histories contain it. */
  id: string;
  /** If set, a name is appended to the step ID: `conclude-0b1c2d3e4f50`. */
  each?: unknown;
  /** The step's name on every screen. Its description in the plan starts with the same verb and object. */
  title: string | ((plan: P, name: string) => string);
  /** The step's node script. `alsoRuns` lists other scripts that the step or its rollback runs. */
  script?: NodeScriptName;
  alsoRuns?: readonly NodeScriptName[];
  /** A verification step: it only observes, and its findings verify the recovery. */
  verifies?: true;
  run: (context: S, name: string) => Promise<ActivityResult>;
  rollback?: (context: S, name: string) => Promise<RollbackResult>;
  /** Defaults to always. */
  rollbackApplies?: (context: S, name: string) => boolean;
  /** The step is rolled back even after the point of no return. */
  alwaysRollBack?: true;
  /** Advice for resolving a failure of this step. Defaults to generic advice. */
  advice?: (plan: P, errorType: string) => string | undefined;
  /**
   * After one of the `after` errors (default: any), a retry restarts from the first `from` step in the plan. `patch` is
   * the `patched()` ID if an earlier release lacked this rule, so that runs retried under that release still replay.
   */
  retryFrom?: { from: readonly string[]; after?: readonly string[]; patch?: string };
}

/** A step's user-facing text. The defaults suit a read-only step. */
export type StepText = Pick<PlanStep, 'sentence' | 'proof'> &
  Partial<Pick<PlanStep, 'target' | 'risk' | 'undo' | 'pointOfNoReturn' | 'skipMeans'>> & {
    changes?: Change | Change[];
  };

/** `kept`: the step's change must stay in place, and the sentence explains why. */
export interface RollbackResult extends ActivityResult {
  kept?: true;
}

/** The steps needed for this input, as shown in the plan. */
export function planSteps<Input extends { pins: RunParameters }>(
  steps: readonly Step<Input, never>[],
  input: Input,
  target: string,
): PlanStep[] {
  return steps
    .filter(({ when }) => when?.(input) ?? true)
    .flatMap((step) => (step.each?.(input) ?? ['']).map((name) => planStep(step, input, target, name)));
}

export function planStep<Input extends { pins: RunParameters }>(
  { id, text, script, verifies }: Pick<Step<Input, never>, 'id' | 'text' | 'verifies'> & { script?: string },
  input: Input,
  target: string,
  name: string,
): PlanStep {
  const sha256 = script === undefined ? undefined : input.pins.scripts[script];
  const { changes = [], ...details } = text(input, name);
  return {
    id: name === '' ? id : `${id}-${name}`,
    target,
    risk: 'reversible',
    ...(verifies ? { undo: 'not needed: the step is read-only' } : {}),
    ...details,
    changes: [changes].flat(),
    // The hash is always present: without it the runbook refuses, because the approval would not cover the code.
    ...(script === undefined || sha256 === undefined ? {} : { script: { name: script, sha256 } }),
  };
}

/** Finds the step for a plan's step ID, and the name appended to that ID. */
export function findStep<S extends ExecutableStep<never, never>>(
  steps: readonly S[],
  stepId: string,
): { step: S; name: string } | undefined {
  for (const step of steps) {
    if (!step.each && step.id === stepId) return { step, name: '' };
    if (step.each && stepId.startsWith(`${step.id}-`))
      return { step, name: stepId.slice(step.id.length + 1) };
  }
  return undefined;
}

export function scriptsOf(steps: readonly ExecutableStep<never, never>[]): string[] {
  return [...new Set(steps.flatMap(({ script = [], alsoRuns = [] }) => [script, alsoRuns].flat()))];
}

/** The hashes of the only scripts that a plan may run. A plan with an empty hash is refused. */
export function pinScripts(hashes: Record<string, string>, names: readonly string[]): Record<string, string> {
  return Object.fromEntries(names.map((name) => [name, hashes[name] ?? '']));
}

/** Read-only. A step that waits runs a diagnosis, to find a fault that makes the wait futile. */
const diagnosisScripts: NodeScriptName[] = ['observe-kubelet.sh', 'observe-host.sh', 'observe-etcd.sh'];

/** During an upgrade, the hashes can be from a worker that lacks some scripts. Only planned steps require theirs. */
export function pinStepScripts(
  hashes: Record<string, string>,
  steps: readonly ExecutableStep<never, never>[],
): Record<string, string> {
  const names = [...scriptsOf(steps), ...diagnosisScripts].filter((name) => name in hashes);
  return pinScripts(hashes, names);
}
