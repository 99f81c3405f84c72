import type { Visit } from './visit.ts';

/**
 * A result is reused for ten times as long as it took to read, which limits the load regardless of the number
 * of visitors.
 */
const REUSE_FACTOR = 10;
const MAX_REUSE_MS = 60_000;
/**
 * After the result of a slow read expires, it is still shown for this long while the next read is in
 * progress.
 */
const GRACE_MS = 30_000;

/** Shares the result of `read` between all visitors. `at`: when it was read, in epoch milliseconds. */
export function sharedReading<T extends object>(
  read: (visit: Visit) => Promise<T>,
): (visit: Visit) => Promise<T & { at: number }> {
  type Reading = T & { at: number; reuseUntil: number };
  let latest: Reading | undefined;
  let reading: Promise<Reading> | undefined;

  async function readAgain(visit: Visit): Promise<Reading> {
    const { now } = visit;
    const at = now();
    const value = await read(visit);
    latest = { ...value, at, reuseUntil: now() + Math.min(MAX_REUSE_MS, REUSE_FACTOR * (now() - at)) };
    return latest;
  }

  return async (visit) => {
    if (latest && visit.now() < latest.reuseUntil) return latest;
    reading ??= readAgain(visit).finally(() => (reading = undefined));
    const isSlow = latest && latest.reuseUntil - latest.at > REUSE_FACTOR * 1000;
    if (!latest || !isSlow || visit.now() > latest.reuseUntil + GRACE_MS) return reading;
    // If this fails for longer than the grace period, the visitor gets the error.
    reading.catch(() => {});
    return latest;
  };
}
