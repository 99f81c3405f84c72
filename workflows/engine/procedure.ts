import { type ActivityOptions, ApplicationFailure } from '@temporalio/workflow';
import type { Activities } from '../../activities/contract.ts';
import type { Pattern } from '../../domain/approvals/input-pattern.ts';
import type { ActivityResult, RollbackResult } from '../../domain/run/activities.ts';
import type { Recheck } from '../../domain/run/recheck.ts';
import type { Run } from './run.ts';

/** How a workflow executes an approved plan. The text of each step is in `domain/`, under the same ID. */
export type Procedure<StepId extends string = string> = Record<StepId, Action>;

export interface Action {
  /**
   * Repeats the safety checks, and throws if they fail. The worker then starts the activities of `run` only while this
   * check is fresh. If it is not, for example after a crash, the step starts again from here.
   */
  recheck?: (step: StepContext) => Promise<void>;
  run: (step: StepContext) => Promise<ActivityResult>;
  /** Runs after an abort if the step has started and the run is not past its point of no return. */
  rollback?: (step: StepContext) => Promise<RollbackResult>;
  /** Defaults to always. */
  rollbackApplies?: (step: StepContext) => boolean;
  /** The step is rolled back even after the point of no return. */
  alwaysRollBack?: true;
  /**
   * After one of the `after` errors (default: any), a retry restarts from the first `from` step in the plan. `patch` is
   * the `patched()` ID if an earlier release lacked this rule, so that runs retried under that release still replay.
   */
  retryFrom?: { from: readonly string[]; after?: readonly string[]; patch?: string };
  /**
   * With signed approvals, the worker makes only the changes of the plan's steps. It learns them by calling `run` and
   * `rollback` up to their first activity (`worker/approvals/allowed-changes.ts`). List any other change here.
   */
  alsoChanges?: Changes | ((name: string) => Changes);
  /** The changes that a watchdog, which this step starts, may make. */
  watchdogChanges?: Changes;
}

/** The inputs with which mutating activities may be called. */
export type Changes = {
  [Name in keyof Activities]?: Activities[Name] extends (input: infer Input) => unknown
    ? Pattern<Omit<Input, UnrestrictedField>>
    : never;
};

/** These only number an attempt or limit a wait, so an approval does not cover them. */
export const unrestrictedFields = ['attempt', 'soakMs', 'timeoutMs'] as const;
type UnrestrictedField = (typeof unrestrictedFields)[number];

/** What an action can use. The engine handles approvals, pauses, failures and resets. */
export interface StepContext {
  run: Run;
  /** For a step that is planned several times: the name after its ID, such as a node. */
  name: string;
  /** The summary of the step's activities in the Web UI. */
  label: string;
  /** How long the postconditions must hold. */
  soakMs: number;
  /** An integer that differs for each attempt at a step, even after a reset. Activity retries keep the same value. */
  attempt: number;
  /** The safety checks on which `activities` depend, if there are any. */
  recheck: Recheck | undefined;
  /** The activities, with `stepRetryPolicy`: after ten attempts, the step blocks until a person decides. */
  activities: ActivityCalls;
  /** The same activities with `observeOptions`, for reads, which are retried until they time out. */
  reads: ActivityCalls;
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
}

export type ActivityCalls = {
  [Name in keyof Activities]: Activities[Name] extends (input: infer Input) => infer Result
    ? (input: Input, options?: StepOptions) => Result
    : never;
};

/** Overrides an activity's default timeouts and retry policy. */
export interface StepOptions extends Pick<
  ActivityOptions,
  'startToCloseTimeout' | 'scheduleToCloseTimeout' | 'heartbeatTimeout' | 'retry'
> {
  /** The activity's role within its step, shown in Temporal's timeline. */
  note?: string;
  /** Replaces the step's own. */
  recheck?: Recheck | undefined;
}

/** For a wait that has already lasted an hour. It then takes minutes instead of seconds to detect a killed worker. */
export const slowHeartbeats: StepOptions = { heartbeatTimeout: '3m' };

/** Timeouts for an activity that may take `minutes`, plus 30 minutes in case no worker is available. */
export function upTo(minutes: number): StepOptions {
  return { startToCloseTimeout: `${minutes}m`, scheduleToCloseTimeout: `${minutes + 30}m` };
}

/** Timeouts for an activity that waits for up to `timeoutMs` and then reports what is still missing. */
export function waitsUpTo(timeoutMs: number, extraMinutes = 1): StepOptions {
  return upTo(Math.ceil(timeoutMs / 60_000) + extraMinutes);
}

/** An error that blocks the step until a person decides. */
export function stepFailure(because: string, type = 'PreconditionFailed'): ApplicationFailure {
  return ApplicationFailure.nonRetryable(because, type);
}
