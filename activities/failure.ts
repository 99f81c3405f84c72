import { ApplicationFailure } from '@temporalio/common';
import { type ActivityErrorType, activityErrorTypes } from '../domain/run/error-types.ts';
import { redact } from './redact.ts';

/**
 * Creates an expected failure of a listed type. It has no cause, because the cause's message and stack would enter the
 * history unredacted. `details` are flags for the workflow and contain no text.
 */
export function failure(
  type: ActivityErrorType,
  message: string,
  details?: Record<string, boolean>,
): ApplicationFailure {
  return ApplicationFailure.create({
    type,
    message: redact(message, 600),
    nonRetryable: !activityErrorTypes[type].retryable,
    ...(details && { details: [details] }),
  });
}

export function isFailure(error: unknown, type: ActivityErrorType): boolean {
  return error instanceof ApplicationFailure && error.type === type;
}

/** The redacted message of any error, on one line. */
export function messageOf(error: unknown): string {
  return redact(error instanceof Error ? error.message : String(error));
}

/** Undefined if the error is not a typed failure. */
export function failureTypeOf(error: unknown): string | undefined {
  return error instanceof ApplicationFailure ? (error.type ?? undefined) : undefined;
}
