import {
  serviceIsBack,
  type VerificationResult,
  type WaitText,
} from '../../domain/run/postconditions/postcondition.ts';
import { raised, raisedGently } from '../../lib/time-limits.ts';
import { poll } from '../../lib/wait.ts';
import { attemptLimitMs, reportProgress } from './heartbeat.ts';

export interface SoakTimes {
  soakMs: number;
  timeoutMs: number;
}

interface WaitOptions<Result = never> extends SoakTimes {
  /** Whether a result ends the wait before the soak time. */
  isFinal?: (result: Result) => boolean;
  /** Shown for a result that has no progress texts of its own. */
  goal: WaitText;
  /** What works again once the checks pass, if they prove that service is back. */
  restored?: string | undefined;
  pollMs: number;
  signal: AbortSignal;
}

/** The checks themselves are a large part of a slow master's load. */
const SLOW_POLL_MS = 15_000;
/** The time that an attempt keeps for its last check. */
const LAST_CHECK_MS = 120_000;

/** How long a wait lasts. A slow master gets longer, as far as the activity's own limit allows. */
export function waitLimit(timeoutMs: number): number {
  return Math.max(timeoutMs, Math.min(raisedGently(timeoutMs), attemptLimitMs() - LAST_CHECK_MS));
}

/** Polls until all conditions have held for `soakMs`. After `timeoutMs`, throws `timeoutError` with the unmet ones. */
export async function waitUntilStable<Result extends { missing: string[] }>(
  checkOnce: () => Promise<Result>,
  timeoutError: (missing: string, result: Result) => Error,
  { goal, restored, soakMs, timeoutMs, pollMs, signal, isFinal }: WaitOptions<Result>,
): Promise<Result> {
  const began = Date.now();
  let stableSince: number | undefined;
  let isStable = false;
  const result = await poll(checkOnce, {
    until(latest) {
      const now = Date.now();
      stableSince = latest.missing.length > 0 ? undefined : (stableSince ?? now);
      isStable = stableSince !== undefined && (now - stableSince >= soakMs || isFinal?.(latest) === true);
      return isStable;
    },
    onWait: (unmet) => reportProgress(progressOf(unmet, { goal, restored, soakMs })),
    timeoutMs: waitLimit(timeoutMs),
    everyMs() {
      const stableMs = stableSince && Date.now() - stableSince;
      const delayMs = delayBeforeCheck({ pollMs, soakMs }, Date.now() - began, stableMs);
      return Math.max(delayMs, Math.min(raised(delayMs), SLOW_POLL_MS));
    },
    signal,
  });
  if (!isStable) throw timeoutError(describeUnmet(result, soakMs), result);
  reportProgress([]);
  return result;
}

/** At most `pollMs`. Shorter at first, because most waits are brief, and at the end of the soak time. */
export function delayBeforeCheck(
  { pollMs, soakMs }: Pick<WaitOptions, 'pollMs' | 'soakMs'>,
  waitedMs: number,
  stableMs: number | undefined,
): number {
  return Math.min(
    pollMs,
    stableMs === undefined ? Math.max(250, waitedMs / 4) : Math.max(0, soakMs - stableMs),
  );
}

export function describeUnmet({ missing }: { missing: string[] }, soakMs: number): string {
  return missing.length === 0
    ? `the checks have not yet passed continuously for ${soakMs / 1000} s`
    : missing.join('; ');
}

export function progressOf(
  { missing, waiting, remainingFault }: Omit<VerificationResult, 'proofs'> & { remainingFault?: string },
  { goal, restored, soakMs }: Pick<WaitOptions, 'goal' | 'restored' | 'soakMs'>,
): string[] {
  if (missing.length > 0) return waiting?.length ? waiting : [`${goal} (now: ${missing.join('; ')})`];
  const soak = `until all checks have kept passing for ${soakMs / 1000} s`;
  return restored === undefined || remainingFault ? [soak] : [serviceIsBack(restored), soak];
}
