import type { z } from 'zod';
import { failureFrom } from '../failure.ts';
import { type ApiResponse, type Problem, statusOf } from './api.ts';
import type { Refusal } from './read-request.ts';

/** The error format of the recoveries API, also used for paths that no API owns. */
export function defaultErrorResponse(problem: Problem, sentence: string): ApiResponse {
  return { status: statusOf[problem], body: { error: { code: problem, message: sentence } } };
}

/** Describes the first validation error, which is enough to locate the problem. */
export function firstValidationError({ issues }: z.ZodError): string {
  const [first] = issues;
  const path = first?.path.join('.') ?? '';
  const message = first?.message ?? 'invalid value';
  return path === '' ? message : `\`${path.slice(0, 100)}\`: ${message}`;
}

/** Maps a failed Temporal call or an unknown name to an error for the caller. The details go to the log. */
export function refusalFrom(error: unknown): Refusal & { because: string } {
  const failed = failureFrom(error);
  const { code, message, text } = failed;
  // For an unexpected error, log the stack trace.
  const stack = code === 'Unexpected' && error instanceof Error ? error.stack : undefined;
  const because = stack ?? [`${code}: ${message}`, text.where, text.next].filter(Boolean).join(' ');
  if (code === 'DiagnosisFailed')
    return {
      problem: 'Unavailable',
      sentence: 'The diagnosis failed, so no runbook was started. Try again, or specify one in `runbook`.',
      because,
    };
  const problem = problemOf[code];
  if (problem !== undefined) return { problem, sentence: message, because };
  const sentence =
    code === 'NoWorker' || code === 'TimedOut'
      ? 'No control-plane-recovery worker is responding. No progress is lost; try again.'
      : 'Temporal is currently unavailable. No progress is lost; try again.';
  return { problem: 'Unavailable', sentence, because };
}

const problemOf: Partial<Record<string, Problem>> = {
  BadUsage: 'BadRequest',
  UnknownCluster: 'NotFound',
  UnknownNode: 'NotFound',
  NoRecovery: 'NotFound',
  AnotherRecoveryOpen: 'Conflict',
  RefusedByRun: 'Conflict',
};
