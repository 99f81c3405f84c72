/**
 * When the safety checks for a change were made. A workflow adds this to the activity's input, and the worker refuses
 * the activity once the checks are outdated. Times are by Temporal's clock, in milliseconds since the epoch.
 */
export interface Recheck {
  beganAt: number;
  validUntil: number;
  /** The checks cannot be repeated once the activity may have had an effect, so its retries do not depend on them. */
  firstAttemptOnly?: true;
}

/** How long after the end of a check its change may start. */
export const recheckValidMs = 30_000;

/** The field of an activity's input that holds the `Recheck`. The activity itself never sees it. */
export const recheckField = 'recheck';

export function withRecheck<Input extends object>(input: Input, recheck: Recheck | undefined): Input {
  return recheck ? { ...input, [recheckField]: recheck } : input;
}
