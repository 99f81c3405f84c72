import { matches } from '../../domain/approvals/input-pattern.ts';
import type { Plan } from '../../domain/run/plan.ts';
import { recheckField } from '../../domain/run/recheck.ts';
import { scriptedRunbook } from '../../domain/run/scripted/runbook.ts';
import { findStep } from '../../domain/run/step.ts';
import { runbookNamed } from '../../domain/runbooks/index.ts';
import {
  type Action,
  type ActivityCalls,
  type Changes,
  type StepContext,
  unrestrictedFields,
} from '../../workflows/engine/procedure.ts';
import { procedureOf } from '../../workflows/procedures.ts';

/** One activity, and the inputs with which a plan lets it be called. */
export interface AllowedChange {
  activity: string;
  input: unknown;
}

/** The recovery itself, or a watchdog that it has started. */
export type Caller = 'run' | 'watchdog';

/** Derives the changes of a plan from its workflow's procedure, so that the worker needs no rules of its own. */
export function allowedChanges(plan: Plan, caller: Caller): AllowedChange[] {
  const procedure = procedureOf(plan);
  const { steps } = runbookNamed(plan.runbook) ?? scriptedRunbook(plan.runbook);
  return plan.steps.flatMap(({ id }) => {
    const found = findStep(steps, id);
    const action = found && procedure[found.step.id];
    if (!action) return [];
    if (caller === 'watchdog') return listed(action.watchdogChanges);
    const { run, rollback, alsoChanges } = action;
    return [
      ...firstCallOf(run, found.name),
      ...firstCallOf(rollback, found.name),
      ...listed(typeof alsoChanges === 'function' ? alsoChanges(found.name) : alsoChanges),
    ];
  });
}

export function isAllowed(allowed: readonly AllowedChange[], activity: string, input: unknown): boolean {
  return allowed.some(
    (one) => one.activity === activity && matches(restricted(one.input), restricted(input)),
  );
}

function restricted(input: unknown): unknown {
  if (typeof input !== 'object' || input === null) return input;
  const ignored: readonly string[] = [...unrestrictedFields, recheckField];
  return Object.fromEntries(Object.entries(input).filter(([field]) => !ignored.includes(field)));
}

function listed(changes: Changes = {}): AllowedChange[] {
  return Object.entries(changes).map(([activity, input]) => ({ activity, input }));
}

/**
 * Calls an action with activities that record their input and never return. An action that first needs a running
 * workflow, or an earlier step's result, fails instead. It is then allowed only what it lists in `alsoChanges`.
 */
function firstCallOf(action: Action['run'] | undefined, name: string): AllowedChange[] {
  const calls: AllowedChange[] = [];
  const recorder = (activity: string) => (input: unknown) => {
    calls.push({ activity, input });
    return pending();
  };
  const activities = new Proxy(
    {},
    { get: (_target, activity) => recorder(String(activity)) },
  ) as ActivityCalls;
  const step: StepContext = {
    get run(): never {
      throw new Error('there is no run');
    },
    name,
    label: '',
    soakMs: 0,
    attempt: 0,
    recheck: undefined,
    activities,
    reads: activities,
    pastPointOfNoReturn: (change) => change(),
    recheckAfterPause: pending,
    log() {},
    keep() {},
  };
  (async () => await action?.(step))().catch(() => {});
  return calls;
}

function pending(): Promise<never> {
  return new Promise(() => {});
}
