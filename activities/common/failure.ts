import { ApplicationFailure } from '@temporalio/common';
import { type Classification, hostKeyFailures } from '../../domain/cluster/failure-reason.ts';
import { type ActivityErrorType, activityErrorTypes } from '../../domain/run/error-types.ts';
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

const classifications = new WeakMap<object, Classification>();

/** Attaches a reason to an error. It stays in this process, unless a reading is made from the error. */
export function classify<E extends Error>(error: E, classification: Classification): E {
  classifications.set(error, classification);
  return error;
}

export function classificationOfError(error: unknown): Classification {
  return (error instanceof Error && classifications.get(error)) || {};
}

export function isHostKeyRejected(error: unknown): boolean {
  return hostKeyFailures.some((reason) => reason === classificationOfError(error).reason);
}
