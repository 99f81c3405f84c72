const unitMs = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 } as const;

type Unit = keyof typeof unitMs;

/** Completes the error "expected …". */
export const durationExamples = 'a duration such as 30s, 5m, 4h or 1h30m';

/**
 * Parses `30s`, `4h` or `1h30m` into milliseconds. Returns undefined for anything else, including a bare number:
 * `gateDeadline: 30` could mean seconds or minutes.
 */
export function parseDuration(text: string): number | undefined {
  if (!/^(\d+(ms|s|m|h|d))+$/.test(text)) return undefined;
  const parts = text.matchAll(/(\d+)(ms|s|m|h|d)/g);
  return [...parts].reduce((sum, [, amount, unit]) => sum + Number(amount) * unitMs[unit as Unit], 0);
}
