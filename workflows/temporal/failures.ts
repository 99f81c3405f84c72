import { ApplicationFailure, TemporalFailure, TimeoutFailure } from '@temporalio/common';
import { fieldsOf } from '../../domain/approvals/input.ts';

/** An activity failure: the contract's error type and its message. */
export interface Failure {
  type: string;
  message: string;
  /** No attempt of the activity got as far as making a change. */
  notStarted?: true;
  /** The activity was not retried, because the step must first repeat its safety checks. */
  needsRecheck?: true;
}

/**
 * Unwraps an activity failure to the innermost `ApplicationFailure`. A timeout without one means that no worker
 * responded in time.
 */
export function describeFailure(error: unknown): Failure {
  let own: ApplicationFailure | undefined;
  let timeout: TimeoutFailure | undefined;
  let cause: unknown = error;
  // Bounded, because a cyclic cause chain from outside would hang the workflow task.
  for (let depth = 0; cause instanceof Error && depth < 20; depth++) {
    if (cause instanceof ApplicationFailure) own = cause;
    if (cause instanceof TimeoutFailure) timeout ??= cause;
    cause = cause.cause;
  }
  if (own) return fromApplicationFailure(own);
  if (timeout) {
    return {
      type: `Timeout${timeout.timeoutType}`,
      message: 'the activity timed out: check that a worker for this cluster is running',
    };
  }
  const message = error instanceof TemporalFailure || error instanceof Error ? error.message : String(error);
  return { type: 'Error', message: shortened(message) };
}

/** The flags are set by the worker's interceptors, and by a run that postpones a step. */
function fromApplicationFailure({ type, message, details }: ApplicationFailure): Failure {
  const failure: Failure = { type: type ?? 'Error', message: shortened(message) };
  const { unbegun, needsRecheck } = fieldsOf(details?.[0]) ?? {};
  if (unbegun === true) failure.notStarted = true;
  if (needsRecheck === true) failure.needsRecheck = true;
  return failure;
}

/** Fails a workflow that was started with invalid input. */
export function badRequest(message: string): ApplicationFailure {
  return ApplicationFailure.nonRetryable(message, 'BadRequest');
}

function shortened(message: string): string {
  return message.length > 600 ? `${message.slice(0, 600)}…` : message;
}
