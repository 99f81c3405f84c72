import { ApplicationFailure } from '@temporalio/workflow';
import { describeFailure, type Failure } from '../../temporal/failures.ts';
import { mayAct } from '../approval/approval.ts';
import { mustStop, now, publish, type Run } from '../run.ts';

/**
 * Every irreversible action goes through this function, which records the point of no return. The step may have waited
 * for hours, so it first rechecks for an accepted abort or a reset (which needs new approvals) and postpones the step
 * in either case. `abortMeans` describes what an abort still does afterward; if absent, an abort is refused.
 */
export async function pastPointOfNoReturn<T>(
  run: Run,
  stepId: string,
  act: () => Promise<T>,
  abortMeans?: string,
): Promise<T> {
  requireApproval(run);
  const isFirst = run.state.pastPointOfNoReturn === undefined;
  const means = abortMeans === undefined ? {} : { abortMeans };
  run.state.pastPointOfNoReturn ??= { stepId, at: now(), ...means };
  publish(run);
  try {
    return await act();
  } catch (error) {
    // Only if no attempt started, because an attempt may have succeeded and lost its response.
    if (isFirst && describeFailure(error).notStarted) delete run.state.pastPointOfNoReturn;
    throw error;
  }
}

/** Postpones a step that has not made its change yet, if the run was aborted or reset while the step waited. */
export function requireApproval(run: Run): void {
  if (mustStop(run) || !mayAct(run)) throw postpone('stopped immediately before the action', 'notStarted');
}

const postponedType = 'StepPostponed';

/**
 * Thrown by a step that must not continue now. The step returns to pending and the run re-evaluates. `notStarted`: the
 * step has made no changes yet.
 */
export function postpone(message: string, when?: 'notStarted'): ApplicationFailure {
  const details = when === undefined ? [] : [{ unbegun: true }];
  return ApplicationFailure.nonRetryable(message, postponedType, ...details);
}

/**
 * True if recoveries were paused after the run's own check, or the run postponed the step. The step has not failed, and
 * the run re-evaluates.
 */
export function isPostponed({ type }: Failure): boolean {
  return type === 'BrakeOn' || type === postponedType;
}

/** If the worker keeps seeing a pause that the run does not see, a person must investigate. */
export const maxPostponements = 3;
