const units: [pattern: RegExp, ms: number][] = [
  [/^(ms|milliseconds?)$/, 1],
  [/^(s|secs?|seconds?)$/, 1_000],
  [/^(m|mins?|minutes?)$/, 60_000],
  [/^(h|hrs?|hours?)$/, 3_600_000],
  [/^(d|days?)$/, 86_400_000],
  [/^(w|weeks?)$/, 604_800_000],
];

/** Sticky, so that matching stops at the first character that belongs to no part. */
const part = /(\d+(?:\.\d+)?) ?([a-z]+)(?: (?=\d))?/gy;

/** Completes the error "expected …". */
export const durationExamples = 'a duration such as 30s, 5m, 4h or 1h30m';

/**
 * Parses `30s`, `5min`, `1.5h` or `1h 30m` into milliseconds. Returns undefined for anything ambiguous:
 * `gateDeadline: 30` could mean seconds or minutes, and `1M` a minute or a month.
 */
export function parseDuration(text: string): number | undefined {
  const parts = [...text.matchAll(part)];
  if (parts.length === 0 || parts.map(([whole]) => whole).join('') !== text) return undefined;
  let total = 0;
  for (const [, amount, unit = ''] of parts) {
    const [, ms] = units.find(([pattern]) => pattern.test(unit)) ?? [];
    if (ms === undefined) return undefined;
    total += Number(amount) * ms;
  }
  return Math.round(total);
}
