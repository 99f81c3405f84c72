import { workflowInfo } from '@temporalio/workflow';

/**
 * Temporal terminates a run at 51,200 events or 50 MB, even past the point of no return, so periodic work slows down as
 * the history grows. An observation adds up to 100 kB; a reminder adds 5 events, or 14 with notifications.
 */
export function throttledInterval(everyMs: number): number {
  return intervalForHistory(everyMs, workflowInfo());
}

/**
 * A workflow that mostly sleeps continues as new at this history length. In a large fleet, such a workflow does not
 * stay in the worker's cache, so every task replays its whole history.
 */
export const shortHistoryLength = 200;

const dayMs = 24 * 60 * 60_000;
const maxHistoryEvents = 51_200;
const maxHistoryBytes = 50e6;

/**
 * Returns the requested interval until 10% of the history limit is used, then doubles it for every further 5%, up to
 * one day. Only timer durations may depend on this, because open runs must replay.
 */
export function intervalForHistory(
  everyMs: number,
  { historyLength, historySize }: { historyLength: number; historySize: number },
): number {
  const used = Math.max(historyLength / maxHistoryEvents, historySize / maxHistoryBytes);
  const slower = Math.round(everyMs * 2 ** Math.max(0, 20 * (used - 0.1)));
  return Math.max(everyMs, Math.min(slower, dayMs));
}
