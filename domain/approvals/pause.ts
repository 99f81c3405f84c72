import type { ApprovalMode } from '../run/policy/policy.ts';
import type { RecoveryPause, RefusedMessage } from '../run/run.ts';
import { fieldsOf } from './input.ts';
import type { AuthoredMessage, VerifiedSigner } from './signed-fields.ts';

/**
 * Pauses recoveries on one cluster: while paused, no run starts another change there. The pause is a separate workflow
 * (`Brake`), so it can exist before a run and outlives runs and workers. Temporal's workflow description records who
 * paused and why, so reading it needs no worker.
 */
export interface PauseRequest extends AuthoredMessage {
  cluster: string;
}

export type ResumeRequest = AuthoredMessage;

/** The result of the pause workflow and of its `state` query. */
export interface PauseState {
  cluster: string;
  workflow: string;
  firstRun: string;
  /** Required in a signed resume request. */
  nonce: string;
  mode: ApprovalMode;
  /** `verifying`: the pause request is still being verified; runs wait in the meantime. */
  phase: 'verifying' | 'on' | 'released';
  brake: RecoveryPause;
  released?: { by: string; reason: string; at: string; proof?: VerifiedSigner };
  /** Refused messages, newest last, at most 50. */
  refused: RefusedMessage[];
  refusedCount: number;
}

/**
 * The maximum validity of a signed pause request. The pause's nonce does not exist yet, so only the expiry prevents
 * a replay.
 */
export const pauseValidityMs = 10 * 60_000;

/** A cluster's pause state according to Temporal. Changes may start only when it is `off`. */
export type PauseReading =
  | { state: 'off' }
  /** `ended`: the workflow was stopped externally, so the pause still applies and cannot be resumed directly. */
  | { state: 'on'; brake: RecoveryPause; ended?: string }
  /** A pause request is being verified. */
  | { state: 'pending'; since: string }
  | { state: 'unknown'; because: string };

/** The fields of Temporal's workflow description that determine the pause state. */
export interface PauseDescription {
  runId: string;
  type: string;
  status: { name: string };
  startTime: Date;
  memo?: Record<string, unknown> | undefined;
}

/**
 * Interprets one run of the pause workflow, selected by `findPause`. Accepts any memo. A terminated pause applies,
 * because it was never resumed. A failed run never applied: that is how a refused pause request ends.
 */
export function pauseFrom(described: PauseDescription | undefined): PauseReading {
  if (!described) return { state: 'off' };
  const status = described.status.name;
  const pause = pauseIn(described.memo);
  if (status === 'COMPLETED' || status === 'FAILED') return { state: 'off' };
  if (status === 'RUNNING' || status === 'PAUSED') {
    return pause
      ? { state: 'on', brake: pause }
      : { state: 'pending', since: described.startTime.toISOString() };
  }
  if (!pause) return { state: 'off' };
  const ended = status.toLowerCase().replaceAll('_', ' ');
  const reason = `${pause.reason} (the pause workflow was ${ended}, which does not resume recoveries: pause again, then resume)`;
  return { state: 'on', brake: { ...pause, reason }, ended };
}

/** The memo field that records who paused recoveries, why and when. */
export const pauseMemoKey = 'brake';

/** A run that ended without taking effect neither pauses nor resumes recoveries. */
export function wasAccepted({ type, status: { name }, memo }: PauseDescription): boolean {
  if (name === 'RUNNING' || name === 'PAUSED') return true;
  return type === 'Brake' && name !== 'FAILED' && pauseIn(memo) !== undefined;
}

function pauseIn(memo: Record<string, unknown> | undefined): RecoveryPause | undefined {
  const found = memo?.[pauseMemoKey];
  if (typeof found !== 'object' || found === null) return undefined;
  const { by, reason, since, proof } = found as Record<string, unknown>;
  const pause: RecoveryPause = {
    by: textOr(by, 'unknown'),
    reason: textOr(reason, 'no reason'),
    since: textOr(since, ''),
  };
  const signer = signerIn(proof);
  return signer ? { ...pause, proof: signer } : pause;
}

function signerIn(value: unknown): VerifiedSigner | undefined {
  const { principal, key } = fieldsOf(value) ?? {};
  return typeof principal === 'string' && typeof key === 'string' ? { principal, key } : undefined;
}

function textOr(value: unknown, otherwise: string): string {
  return typeof value === 'string' && value.trim() !== '' ? value.trim().slice(0, 1_000) : otherwise;
}

/** What a waiting run displays: who paused recoveries, or why a pause is assumed. */
export function pausedBy(reading: Exclude<PauseReading, { state: 'off' }>, now: string): RecoveryPause {
  switch (reading.state) {
    case 'on':
      return reading.brake;
    case 'pending': {
      const reason = 'a pause request is still being verified';
      return { by: 'an unverified user', reason, since: reading.since, assumed: true };
    }
    case 'unknown': {
      const reason = `the pause state could not be read, so recoveries are treated as paused: ${reading.because}`;
      return { by: 'cpr', reason, since: now, assumed: true };
    }
  }
}
