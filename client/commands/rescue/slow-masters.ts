import { liveLine } from '../../../lib/live-line.ts';
import { useTimeLimits } from '../../../lib/time-limits.ts';
import type { Context } from '../../context.ts';
import { wrap } from '../../render/text.ts';
import { DIAGNOSIS_MINUTES } from '../../runs/choose-recovery.ts';
import { isText } from '../../terminal/output.ts';

export const DEFAULT_TIMEOUT_MS = DIAGNOSIS_MINUTES * 60_000;

/** Raises every time limit in the proportion in which `--timeout` raises that of a diagnosis, and names slow masters. */
export function allowForSlowMasters(context: Context, timeoutMs = DEFAULT_TIMEOUT_MS): Disposable {
  const named = new Set<string>();
  const factor = Math.max(1, Math.ceil(timeoutMs / DEFAULT_TIMEOUT_MS));
  const next = factor > 1 ? '' : ` If it times out, add --timeout ${5 * DIAGNOSIS_MINUTES}m.`;
  return useTimeLimits({
    factor,
    onSlow(node) {
      if (named.has(node) || !isText(context)) return;
      named.add(node);
      // Above the line that shows the elapsed time.
      liveLine(context.io, true).printAbove(wrap(`${node} is slow. Waiting while it makes progress.${next}`));
    },
  });
}
