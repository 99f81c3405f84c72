/** Token bucket for one event source. */
export interface Bucket {
  tokens: number;
  /** When `tokens` was computed, in milliseconds since the epoch. */
  at: number;
}

const BURST = 5;
const REFILL_MS = 300_000;

/**
 * Whether a source may send an event now, and its updated bucket. Allows a burst of five, then one every five minutes.
 * Other events are dropped: in a measured run, 7 of 22 StartingNewRevision events arrived.
 */
export function takeToken(bucket: Bucket | undefined, now: number): { allowed: boolean; bucket: Bucket } {
  const before = bucket ?? { tokens: BURST, at: now };
  const tokens = Math.min(BURST, before.tokens + (now - before.at) / REFILL_MS);
  if (tokens < 1) return { allowed: false, bucket: { tokens, at: now } };
  return { allowed: true, bucket: { tokens: tokens - 1, at: now } };
}
