import { AsyncLocalStorage } from 'node:async_hooks';
import { Context } from '@temporalio/activity';
import type { WaitText } from '../../domain/run/postconditions/postcondition.ts';
import { redact } from './redact.ts';

const HEARTBEAT_EVERY_MS = 1000;
/** Temporal Cloud bills every heartbeat, so a wait that may last for weeks has a long timeout and this interval. */
const SLOW_HEARTBEAT_MS = 60_000;

/** Heartbeat details. They appear in `cpr status` and the Web UI's Pending Activities, but not in the history. */
const details = new AsyncLocalStorage<{ waitingFor?: string[] }>();

/** Publishes the conditions that the current activity is waiting for. */
export function reportWaiting(conditions: WaitText[]): void {
  reportProgress(conditions);
}

/** How long this attempt of the current activity may take. */
export function attemptLimitMs(): number {
  return (details.getStore() && Context.current().info.startToCloseTimeoutMs) || Infinity;
}

/** Like `reportWaiting`, for texts that need not be conditions. */
export function reportProgress(conditions: string[]): void {
  const current = details.getStore();
  if (!current) return;
  const more = conditions.length > 8 ? [`for ${conditions.length - 8} more`] : [];
  current.waitingFor = [...conditions.slice(0, 8).map((condition) => redact(condition, 300)), ...more];
}

/**
 * Runs `work` with a heartbeat every second, so that a killed worker is detected within the five-second timeout. With a
 * timeout of minutes, it beats once a minute.
 *
 * `work` receives a signal that aborts on cancellation. Any error after that is replaced by Temporal's
 * CancelledFailure: the server would reject an AbortError as an unrequested cancellation, and the attempt would hang
 * until it timed out.
 */
export async function heartbeating<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const context = Context.current();
  // A second heartbeat would erase the details of the first.
  if (details.getStore()) return await work(context.cancellationSignal);
  const current: { waitingFor?: string[] } = {};
  const isSlow = (context.info.heartbeatTimeoutMs ?? 0) > 2 * SLOW_HEARTBEAT_MS;
  const beat = () => context.heartbeat(current.waitingFor && current);
  const timer = setInterval(beat, isSlow ? SLOW_HEARTBEAT_MS : HEARTBEAT_EVERY_MS);
  context.heartbeat();
  try {
    return await details.run(current, work, context.cancellationSignal);
  } catch (error) {
    if (context.cancellationSignal.aborted) return await context.cancelled;
    throw error;
  } finally {
    clearInterval(timer);
  }
}
