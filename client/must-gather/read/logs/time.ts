import { type KubeletLog, LOG_LEAD_MS, timeNear } from './kubelet-log.ts';

export interface Times {
  /** When collection finished, according to the must-gather, in ISO 8601. Empty if unknown, as is `newestAt`. */
  gatheredAt: string;
  /** The latest timestamp in any object. */
  newestAt: string;
  /** When the newest file was written, in ms. */
  writtenMs: number;
}

/**
 * Parses `2023-11-10 14:17:41.900439 +0100 CET m=+0.17`, which `oc` writes in the user's time zone. There is one line
 * for the start and one for the end.
 */
export function recordGatherTime(times: Times, text: string): void {
  const written = /^(\d{4}-\d\d-\d\d) (\d\d:\d\d:\d\d)\S* ([+-]\d\d)(\d\d)/gm;
  for (const [, day, clock, hours, minutes] of text.matchAll(written)) {
    const ms = Date.parse(`${day}T${clock}${hours}:${minutes}`);
    if (!Number.isNaN(ms)) times.gatheredAt = later(times.gatheredAt, new Date(ms).toISOString());
  }
}

/** Timestamps of past events only, not expiry times. */
const seenAt =
  /"(?:time|lastTransitionTime|lastHeartbeatTime|startedAt|finishedAt|creationTimestamp)":"(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ)/g;

export function recordTimes(times: Times, object: object): void {
  for (const [, time = ''] of JSON.stringify(object).matchAll(seenAt))
    times.newestAt = later(times.newestAt, time);
}

function later(one: string, other: string): string {
  return other > one && !Number.isNaN(Date.parse(other)) ? other : one;
}

/**
 * When the cluster was observed, in ISO 8601. All ages are relative to this time, never to the current clock. If the
 * must-gather has no timestamp file, the latest time found in its contents is used.
 */
export function observationTime(
  { gatheredAt, newestAt, writtenMs }: Times,
  logs: Pick<KubeletLog, 'newest'>[],
  nowMs = Date.now(),
): string {
  if (gatheredAt !== '') return new Date(gatheredAt).toISOString();
  const seenMs = newestAt === '' ? writtenMs : Date.parse(newestAt);
  // A line is older than its file, unless the file's time was reset.
  const latestMs = writtenMs < seenMs ? nowMs : Math.min(nowMs, writtenMs + LOG_LEAD_MS);
  const loggedMs = logs.map(({ newest }) => timeNear(newest, seenMs, latestMs));
  // Files extracted from an archive can be much newer than their contents.
  const all = newestAt === '' && loggedMs.length > 0 ? loggedMs : [seenMs, ...loggedMs];
  return new Date(Math.max(...all)).toISOString();
}
