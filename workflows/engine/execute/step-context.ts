import { ApplicationFailure } from '@temporalio/workflow';
import type { StepContext } from '../../../domain/run/context.ts';
import type { Plan } from '../../../domain/run/plan.ts';
import { describeFailure } from '../../temporal/failures.ts';
import { logEvent, publish, type Run } from '../run.ts';
import { holdWhilePaused } from './hold.ts';
import { pastPointOfNoReturn } from './point-of-no-return.ts';

/** The part of the step context that all runbooks share. */
export function commonContext<P extends Plan>(
  run: Run,
  plan: P,
  stepId: string,
): Omit<StepContext<P, object>, 'activities'> {
  return {
    plan,
    soakMs: run.policy.soakMs,
    // A timestamp, because a reset can erase earlier attempts from the run's state but time always advances.
    attempt: Date.now(),
    pastPointOfNoReturn: (change, abortMeans) => pastPointOfNoReturn(run, stepId, change, abortMeans),
    recheckAfterPause: async (check) => {
      for (;;) {
        const result = await check();
        if ((await holdWhilePaused(run)) !== 'released') return result;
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
