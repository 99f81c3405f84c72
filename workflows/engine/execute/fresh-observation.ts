import { ApplicationFailure, condition } from '@temporalio/workflow';
import { isAborted, logEvent, type Run } from '../run.ts';

/** Maximum age of an observation, measured from its start because the first reading is the oldest. */
export const maxObservationAgeMs = 3 * 60_000;

const maxChecks = 3;

export interface FreshObservationOptions {
  /** Observes until all of the action's preconditions hold. Returns that observation's start time, in ms. */
  verify: () => Promise<number>;
  /** Waits while recoveries are paused. Returns whether it waited. */
  hold: () => Promise<boolean>;
  now: () => number;
}

/**
 * Returns immediately after an observation younger than `maxObservationAgeMs`; no irreversible action may rely on an
 * older one. Observes again if a pause or worker outage made it stale. Throws `PreconditionFailed` after three stale
 * observations.
 */
export async function ensureFreshObservation({ verify, hold, now }: FreshObservationOptions): Promise<void> {
  for (let stale = 0; stale < maxChecks;) {
    const began = await verify();
    // A deliberate pause does not count toward the limit.
    if (await hold()) stale = 0;
    else if (now() - began <= maxObservationAgeMs) return;
    else stale += 1;
  }
  throw ApplicationFailure.nonRetryable(
    `${maxChecks} consecutive observations were more than ${maxObservationAgeMs / 60_000} minutes old before the action could start`,
    'PreconditionFailed',
  );
}

/** A condition that clears within a minute or two should not page anyone. */
const maxTransientChecks = 12;

/**
 * Repeats a preflight check until it passes, up to three times, and returns the last result. `what` prefixes the log
 * line: "Not restarting master-1". `passes` marks a transient failure, which gets more attempts.
 */
export async function retryPreflight<Result extends { because?: string; passes?: true }>(
  run: Run,
  what: string,
  check: () => Promise<Result>,
): Promise<Result> {
  for (let attempts = 1; ; attempts++) {
    const result = await check();
    const maxAttempts = result.passes ? maxTransientChecks : maxChecks;
    if (result.because === undefined || attempts >= maxAttempts) return result;
    logEvent(run, `${what} yet: ${result.because}`);
    const pause = Math.min(run.policy.reobserveEveryMs, 10_000);
    await condition(() => isAborted(run), pause, { summary: 'Waiting to recheck' });
  }
}
