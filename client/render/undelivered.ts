import type { Undelivered } from '../gateway.ts';
import { wrap } from './text.ts';
import { formatTime } from './time.ts';

/** Older failures are shown only by `cpr notify`, because nothing removes one after its cause is fixed. */
const RECENT_MS = 24 * 3_600_000;

export function recentFailures(failures: readonly Undelivered[], now: number): Undelivered[] {
  return failures.filter(({ at, retrying }) => retrying || now - Date.parse(at) < RECENT_MS);
}

export function describeFailure({ sentence, retrying }: Undelivered): string {
  return retrying ? `${sentence} (still retrying)` : sentence;
}

/** Empty if there are none. */
export function renderUndelivered(failures: readonly Undelivered[], now: number): string {
  const lines = failures.map((one) =>
    wrap(describeFailure(one), '    ', undefined, `  ${formatTime(one.at, now)}  `),
  );
  return lines.length === 0 ? '' : ['Recent delivery failures:', ...lines].join('\n');
}
