import { ApplicationFailure, condition } from '@temporalio/workflow';
import { type Run, tell } from '../run.ts';
import { isAborted } from '../stop.ts';

/** Maximum age of an observation, measured from its start because the first reading is the oldest. */
export const lookValidMs = 3 * 60_000;

const looksAtMost = 3;

export interface FreshLook {
  /** Observes until all of the action's preconditions hold. Returns that observation's start time, in ms. */
  prove: () => Promise<number>;
  /** Waits while recoveries are paused. Returns whether it waited. */
  hold: () => Promise<boolean>;
  now: () => number;
}

/**
 * Returns immediately after an observation younger than `maxObservationAgeMs`; no irreversible action may rely on an
 * older one. Observes again if a pause or worker outage made it stale. Throws `PreconditionFailed` after three stale
 * observations.
 */
export async function lookFreshly({ prove, hold, now }: FreshLook): Promise<void> {
  for (let stale = 0; stale < looksAtMost;) {
    const began = await prove();
    // A deliberate pause does not count toward the limit.
    if (await hold()) stale = 0;
    else if (now() - began <= lookValidMs) return;
    else stale += 1;
  }
  throw ApplicationFailure.nonRetryable(
    `${looksAtMost} consecutive observations were more than ${lookValidMs / 60_000} minutes old before the action could start`,
    'PreconditionFailed',
  );
}

/** A condition that clears within a minute or two should not page anyone. */
const passingLooksAtMost = 12;

/**
 * Repeats a preflight check until it passes, up to three times, and returns the last result. `what` prefixes the log
 * line: "Not restarting master-1". `passes` marks a transient failure, which gets more attempts.
 */
export async function askAgain<Answer extends { because?: string; passes?: true }>(
  run: Run,
  what: string,
  ask: () => Promise<Answer>,
): Promise<Answer> {
  for (let asked = 1; ; asked++) {
    const answer = await ask();
    const atMost = answer.passes ? passingLooksAtMost : looksAtMost;
    if (answer.because === undefined || asked >= atMost) return answer;
    tell(run, `${what} yet: ${answer.because}`);
    const pause = Math.min(run.policy.reobserveEveryMs, 10_000);
    await condition(() => isAborted(run), pause, { summary: 'Waiting to recheck' });
  }
}
