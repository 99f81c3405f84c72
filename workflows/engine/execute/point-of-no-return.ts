import { ApplicationFailure } from '@temporalio/workflow';
import type { Refuse } from '../../../domain/run/verdict.ts';
import { unlessAborted } from '../../temporal/background-task.ts';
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

/** Returns the error to throw when the plan must not continue. The run rolls back, and ends with the refusal. */
export function withdrawPlan(run: Run, verdict: Refuse, message = verdict.because): ApplicationFailure {
  run.withdrawn = { verdict, faultGone: false };
  return postpone(message);
}

/** Runs a wait that an abort can end immediately. Use it only for waits that change nothing. */
export async function abortable<T>(run: Run, wait: () => Promise<T>): Promise<T> {
  const result = await unlessAborted(run, wait);
  if (!result) throw postpone('stopped while waiting');
  return result.value;
}

/**
 * True if recoveries were paused after the run's own check, the step's safety checks became outdated, or the run
 * postponed the step. The step has not failed, and the run re-evaluates.
 */
export function isPostponed({ type, needsRecheck }: Failure): boolean {
  return type === 'BrakeOn' || type === postponedType || needsRecheck === true;
}

/** If a step is postponed this often in a row, a person must investigate. */
export const maxPostponements = 3;
