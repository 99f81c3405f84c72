/**
 * A fault and how long it has been observed without interruption. "Seen twice" means two minutes apart: the operator's
 * member cache and health timeout can hide a dead member for up to 88 seconds.
 */
export interface Sighting {
  /** Identifies the fault. Must stay the same for as long as the fault does. */
  fault: string;
  /** The first of the consecutive observations that saw the fault, ISO 8601. */
  since: string;
  /** The position of the operator's rollout, and when it last changed. */
  rollOut: string;
  rollOutSince: string;
  /** The latest observation, ISO 8601. */
  last: string;
}

/** Observations that are further apart show nothing about the time between them. */
const maxGapMs = 30 * 60_000;

/** Extends the previous sighting. Starts over if the fault changed, after a gap, or if the clock went backward. */
export function nextSighting(
  before: Sighting | undefined,
  seen: { fault: string; rollOut: string; at: string },
): Sighting {
  const { fault, rollOut, at } = seen;
  const fresh: Sighting = { fault, rollOut, since: at, rollOutSince: at, last: at };
  if (!before || before.fault !== fault) return fresh;
  const gap = Date.parse(at) - Date.parse(before.last);
  if (!(gap >= 0 && gap <= maxGapMs)) return fresh;
  return {
    ...fresh,
    since: before.since,
    rollOutSince: before.rollOut === rollOut ? before.rollOutSince : at,
  };
}

/** Milliseconds between two ISO times; 0 if they are out of order or invalid. */
export function elapsedMs(since: string, at: string): number {
  const ms = Date.parse(at) - Date.parse(since);
  return ms > 0 ? ms : 0;
}
