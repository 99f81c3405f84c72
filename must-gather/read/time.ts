import type { KubeletLog } from './kubelet-log.ts';
import { timeNear } from './minutes.ts';

export interface Times {
  /** When collection finished, according to the must-gather, in ISO 8601. Empty if unknown, as is `newestAt`. */
  gatheredAt: string;
  /** The latest timestamp in any object. */
  newestAt: string;
  /** When the newest file was written, in ms. */
  writtenMs: number;
}

/** Parses `2023-11-10 14:17:41.900439 +0000 UTC m=+0.17`. There is one line for the start and one for the end. */
export function recordGatherTime(times: Times, text: string): void {
  for (const [, day, clock] of text.matchAll(/^(\d{4}-\d\d-\d\d) (\d\d:\d\d:\d\d)\S* \+0000/gm))
    times.gatheredAt = later(times.gatheredAt, `${day}T${clock}Z`);
}

/** Timestamps of past events only, not expiry times. */
const seenAt =
  /\b(?:time|lastTransitionTime|lastHeartbeatTime|startedAt|finishedAt|creationTimestamp): "?(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ)/g;

export function recordTimes(times: Times, text: string): void {
  for (const [, time = ''] of text.matchAll(seenAt)) times.newestAt = later(times.newestAt, time);
}

function later(one: string, other: string): string {
  return other > one && !Number.isNaN(Date.parse(other)) ? other : one;
}

/**
 * When the cluster was observed, in ISO 8601. All ages are relative to this time, never to the current clock. If the
 * must-gather has no timestamp file, the latest time found in its contents is used.
 */
export function observationTime({ gatheredAt, newestAt, writtenMs }: Times, logs: KubeletLog[]): string {
  if (gatheredAt !== '') return new Date(gatheredAt).toISOString();
  const seenMs = newestAt === '' ? writtenMs : Date.parse(newestAt);
  const loggedMs = logs.map(({ newest }) => timeNear(newest, seenMs));
  // Files extracted from an archive can be much newer than their contents.
  const all = newestAt === '' && loggedMs.length > 0 ? loggedMs : [seenMs, ...loggedMs];
  return new Date(Math.max(...all)).toISOString();
}
