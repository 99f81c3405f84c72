import { ApplicationFailure, TemporalFailure, TimeoutFailure } from '@temporalio/common';

/** An activity failure: the contract's error type and its message. */
export interface Failure {
  type: string;
  message: string;
  /** No attempt of the activity got as far as making a change. */
  notStarted?: true;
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
  if (own) {
    const failure: Failure = { type: own.type ?? 'Error', message: shortened(own.message) };
    return isNotStarted(own) ? { ...failure, notStarted: true } : failure;
  }
  if (timeout) {
    return {
      type: `Timeout${timeout.timeoutType}`,
      message: 'the activity timed out: check that a worker for this cluster is running',
    };
  }
  const message = error instanceof TemporalFailure || error instanceof Error ? error.message : String(error);
  return { type: 'Error', message: shortened(message) };
}

/** Fails a workflow that was started with invalid input. */
export function badRequest(message: string): ApplicationFailure {
  return ApplicationFailure.nonRetryable(message, 'BadRequest');
}

/** Set by the worker while recoveries are paused, and by a run that postpones a step. */
function isNotStarted({ details }: ApplicationFailure): boolean {
  const [detail] = details ?? [];
  return typeof detail === 'object' && detail !== null && 'unbegun' in detail && detail.unbegun === true;
}

function shortened(message: string): string {
  return message.length > 600 ? `${message.slice(0, 600)}…` : message;
}
