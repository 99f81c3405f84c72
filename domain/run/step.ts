import type { NodeScriptName } from './node-scripts.ts';
import type { Change, Plan, PlanStep, RunParameters } from './plan.ts';

/** One step of a runbook: when it is needed, and the text that users approve. Its action is in `workflows/`. */
export interface Step<
  Input extends { pins: RunParameters },
  Id extends string = string,
> extends StepDescription<Plan<string, Input['pins']>, Id> {
  /** Plans the step once per name. */
  each?: (input: Input) => string[];
  /** Defaults to always. */
  when?: (input: Input) => boolean;
  text: (input: Input, name: string) => StepText;
}

/** What is known about a step once the plan is made. */
export interface StepDescription<P = never, Id extends string = string> {
  /** Never changes: approved plans and recorded histories contain it. */
  id: Id;
  /** If set, a name is appended to the step ID: `conclude-0b1c2d3e4f50`. */
  each?: unknown;
  /** The step's name on every screen. Its description in the plan starts with the same verb and object. */
  title: string | ((plan: P, name: string) => string);
  /** The step's node script. `alsoRuns` lists other scripts that the step or its rollback runs. */
  script?: NodeScriptName;
  alsoRuns?: readonly NodeScriptName[];
  /** A verification step: it only observes, and its findings verify the recovery. */
  verifies?: true;
  /** Advice for resolving a failure of this step. Defaults to generic advice. */
  advice?: (plan: P, errorType: string) => string | undefined;
}

/** A step's user-facing text. The defaults suit a read-only step. */
export type StepText = Pick<PlanStep, 'sentence' | 'proof'> &
  Partial<Pick<PlanStep, 'target' | 'risk' | 'undo' | 'pointOfNoReturn' | 'skipMeans'>> & {
    changes?: Change | Change[];
  };

/** The steps needed for this input, as shown in the plan. */
export function planSteps<Input extends { pins: RunParameters }>(
  steps: readonly Step<Input>[],
  input: Input,
  target: string,
): PlanStep[] {
  return steps
    .filter(({ when }) => when?.(input) ?? true)
    .flatMap((step) => (step.each?.(input) ?? ['']).map((name) => planStep(step, input, target, name)));
}

export function planStep<Input extends { pins: RunParameters }>(
  { id, text, script, verifies }: Pick<Step<Input>, 'id' | 'text' | 'verifies'> & { script?: string },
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
export function findStep<S extends StepDescription>(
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

export function scriptsOf(steps: readonly StepDescription[]): string[] {
  return [...new Set(steps.flatMap(({ script = [], alsoRuns = [] }) => [script, alsoRuns].flat()))];
}

/** The hashes of the only scripts that a plan may run. A plan with an empty hash is refused. */
export function pinScripts(hashes: Record<string, string>, names: readonly string[]): Record<string, string> {
  return Object.fromEntries(names.map((name) => [name, hashes[name] ?? '']));
}

/** These scripts are read-only. A step that waits uses them to detect a fault that would keep the wait from ending. */
const diagnosisScripts: NodeScriptName[] = ['observe-kubelet.sh', 'observe-host.sh', 'observe-etcd.sh'];

/**
 * During an upgrade of cpr, the hashes can come from a worker that lacks some scripts. Those scripts are left out here,
 * because only the steps in the plan need a hash.
 */
export function pinStepScripts(
  hashes: Record<string, string>,
  steps: readonly StepDescription[],
): Record<string, string> {
  const names = [...scriptsOf(steps), ...diagnosisScripts].filter((name) => name in hashes);
  return pinScripts(hashes, names);
}
