import { type ActivityOptions, ApplicationFailure } from '@temporalio/workflow';
import type { Plan } from '../../../domain/run/plan.ts';
import type { Stage, Takes } from '../../../domain/run/stage.ts';
import { handsOn, labelled } from '../../temporal/activities.ts';
import { describeFailure } from '../../temporal/failures.ts';
import { publish, type Run, tell } from '../run.ts';
import { beyondReturn } from './beyond-return.ts';
import { holdWhilePaused } from './hold.ts';

/** The step context shared by all runbooks. `label` is the Web UI summary for the step's activities. */
export function commonStage(
  run: Run,
  plan: Plan,
  stepId: string,
  label: ActivityOptions,
): Stage<Plan, object> {
  return {
    plan,
    soakMs: run.policy.soakMs,
    // A timestamp, because a reset can erase earlier attempts from the run's state but time always advances.
    attempt: Date.now(),
    do: actsFor(plan.cluster, label),
    beyondReturn: (act, abortMeans) => beyondReturn(run, stepId, act, abortMeans),
    unpaused: async (look) => {
      for (;;) {
        const seen = await look();
        if ((await holdWhilePaused(run)) !== 'released') return seen;
      }
    },
    tell: (sentence) => tell(run, sentence),
    keep: (what, sentence) => {
      if (sentence === undefined) run.kept.delete(what);
      else run.kept.set(what, sentence);
      run.state.kept = [...run.kept.values()];
      publish(run);
    },
    fail: (because, type = 'PreconditionFailed') => ApplicationFailure.nonRetryable(because, type),
    failureOf: describeFailure,
  };
}

type Act = { executeWithOptions: (options: ActivityOptions, input: [unknown]) => Promise<unknown> };

function actsFor(cluster: string, label: ActivityOptions): object {
  // The proxy has a property for every activity name.
  const acts = handsOn(cluster).act as unknown as Record<string, Act>;
  const named =
    (name: string) =>
    (input: unknown, { note, ...takes }: Takes = {}) => {
      const line = note === undefined ? label : labelled(`${label.summary}: ${note}`);
      return acts[name]!.executeWithOptions({ ...line, ...takes }, [input]);
    };
  return new Proxy({}, { get: (_, name) => (typeof name === 'string' ? named(name) : undefined) });
}
