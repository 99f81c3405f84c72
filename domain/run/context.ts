import type { Plan } from './plan.ts';

/** The operations available to a step. The run itself handles approvals, pauses, failures and Resets. */
export interface StepContext<P extends Plan, Activities> {
  plan: P;
  /** How long the postconditions must hold. */
  soakMs: number;
  /** An integer that differs for each attempt at a step, even after a Reset. Activity retries keep the same value. */
  attempt: number;
  /** The runbook's activities, by name. */
  activities: ActivityCalls<Activities>;
  /**
   * The only way to run an irreversible activity. `abortMeans` is what an abort still does afterwards; if absent, an
   * abort is refused.
   */
  pastPointOfNoReturn<T>(change: () => Promise<T>, abortMeans?: string): Promise<T>;
  /** Returns the callback's result. If recoveries were paused in the meantime, calls it again first. */
  recheckAfterPause<T>(check: () => Promise<T>): Promise<T>;
  /** Adds a line to the run's timeline, for steps with several phases. */
  log(sentence: string): void;
  /** Shows on the run's page what the run intentionally leaves behind, keyed by `what`. Undefined clears the entry. */
  keep(what: string, sentence: string | undefined): void;
  /** Creates an error that blocks the step until a user decides. `type` defaults to `PreconditionFailed`. */
  fail(because: string, type?: string): Error;
  /** Describes an activity's error. `notStarted`: no attempt changed anything. */
  describeFailure(error: unknown): { type: string; message: string; notStarted?: true };
}

/** The members that a runbook adds to `StepContext`. */
export type RunbookContext<S> = Omit<S, keyof StepContext<Plan, unknown>>;

type ActivityCalls<Activities> = {
  [Name in keyof Activities]: Activities[Name] extends (input: infer Input) => infer Result
    ? (input: Input, timeouts?: StepTimeouts) => Result
    : never;
};

/** Overrides an activity's default timeouts and retry policy. */
export interface StepTimeouts {
  /** The activity's role within its step, shown in Temporal's timeline. */
  note?: string;
  startToCloseTimeout?: `${number}m`;
  scheduleToCloseTimeout?: `${number}m` | `${number}h`;
  heartbeatTimeout?: `${number}m`;
  retry?: {
    initialInterval?: `${number}s`;
    maximumInterval?: `${number}${'s' | 'm'}`;
    maximumAttempts: number;
  };
}

/** For a wait that has already lasted an hour. A killed worker is then noticed after minutes instead of seconds. */
export const slowHeartbeats: StepTimeouts = { heartbeatTimeout: '3m' };

/** Timeouts for an activity that may take `minutes`, plus 30 minutes in case no worker is available. */
export function upTo(minutes: number): StepTimeouts {
  return { startToCloseTimeout: `${minutes}m`, scheduleToCloseTimeout: `${minutes + 30}m` };
}
