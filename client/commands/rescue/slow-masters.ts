import { liveLine } from '../../../lib/live-line.ts';
import { raised, useTimeLimits } from '../../../lib/time-limits.ts';
import type { Context } from '../../context.ts';
import { wrap } from '../../render/text.ts';
import { DIAGNOSIS_MINUTES } from '../../runs/diagnosis-time.ts';
import { isText } from '../../terminal/output.ts';

export const DEFAULT_TIMEOUT_MS = DIAGNOSIS_MINUTES * 60_000;

/** The time limit of a diagnosis. The default grows for a slow master, but a time that the user gave does not. */
export function diagnosisLimit(timeoutMs = DEFAULT_TIMEOUT_MS): number {
  return timeoutMs === DEFAULT_TIMEOUT_MS ? raised(timeoutMs) : timeoutMs;
}

/**
 * Scales all time limits by the ratio of `--timeout` to its default, and prints a note for each slow master.
 */
export function allowForSlowMasters(context: Context, timeoutMs = DEFAULT_TIMEOUT_MS): Disposable {
  const named = new Set<string>();
  return useTimeLimits({
    factor: Math.max(1, Math.ceil(timeoutMs / DEFAULT_TIMEOUT_MS)),
    onSlow(node, factor) {
      if (named.has(node) || !isText(context)) return;
      named.add(node);
      const waiting =
        factor > 1 ? `Waiting up to ${factor} times as long as usual` : 'Waiting while it makes progress';
      const minutes = Math.max(5, 2 * factor) * DIAGNOSIS_MINUTES;
      // Print the note above the live line that shows the elapsed time.
      liveLine(context.io, true).printAbove(
        wrap(`${node} is slow. ${waiting}. To wait longer, use --timeout ${minutes}m.`),
      );
    },
  });
}
