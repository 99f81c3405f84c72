import { type ActivityOptions, ApplicationFailure } from '@temporalio/workflow';
import type { StepContext, StepTimeouts } from '../../../domain/run/context.ts';
import type { Plan } from '../../../domain/run/plan.ts';
import { clusterActivities, labelled } from '../../temporal/activities.ts';
import { describeFailure } from '../../temporal/failures.ts';
import { logEvent, publish, type Run } from '../run.ts';
import { holdWhilePaused } from './hold.ts';
import { pastPointOfNoReturn } from './point-of-no-return.ts';

/** The step context shared by all runbooks. `label` is the Web UI summary for the step's activities. */
export function commonContext(
  run: Run,
  plan: Plan,
  stepId: string,
  label: ActivityOptions,
): StepContext<Plan, object> {
  return {
    plan,
    soakMs: run.policy.soakMs,
    // A timestamp, because a reset can erase earlier attempts from the run's state but time always advances.
    attempt: Date.now(),
    activities: bindActivities(plan.cluster, label),
    pastPointOfNoReturn: (act, abortMeans) => pastPointOfNoReturn(run, stepId, act, abortMeans),
    recheckAfterPause: async (look) => {
      for (;;) {
        const seen = await look();
        if ((await holdWhilePaused(run)) !== 'released') return seen;
      }
    },
    log: (sentence) => logEvent(run, sentence),
    keep: (what, sentence) => {
      if (sentence === undefined) run.kept.delete(what);
      else run.kept.set(what, sentence);
      run.state.kept = [...run.kept.values()];
      publish(run);
    },
    fail: (because, type = 'PreconditionFailed') => ApplicationFailure.nonRetryable(because, type),
    describeFailure,
  };
}

type ActivityStub = { executeWithOptions: (options: ActivityOptions, input: [unknown]) => Promise<unknown> };

function bindActivities(cluster: string, label: ActivityOptions): object {
  // The proxy has a property for every activity name.
  const activities = clusterActivities(cluster).change as unknown as Record<string, ActivityStub>;
  const named =
    (name: string) =>
    (input: unknown, { note, ...timeouts }: StepTimeouts = {}) => {
      const line = note === undefined ? label : labelled(`${label.summary}: ${note}`);
      return activities[name]!.executeWithOptions({ ...line, ...timeouts }, [input]);
    };
  return new Proxy({}, { get: (_, name) => (typeof name === 'string' ? named(name) : undefined) });
}
