import { formatDuration } from '../../domain/text.ts';
import { liveLine } from '../../lib/live-line.ts';
import { type Progress, silentProgress, terminalProgress } from '../../lib/progress.ts';
import type { Context } from '../context.ts';
import { isText, printNote } from './output.ts';

const PRINT_EVERY_MS = 15_000;

/**
 * Shows what `work` reports, as "phase" or "phase: details". Without a terminal, prints a line for each new phase and
 * every 15 seconds.
 */
export function showProgress<T>(
  context: Context,
  first: string,
  work: (report: (status: string) => void) => Promise<T>,
): Promise<T> {
  const { io } = context;
  let status = first;
  let printed = { phase: phaseOf(first), at: io.now() };
  const report = (next: string) => {
    status = next;
    if (io.live || (phaseOf(next) === printed.phase && io.now() - printed.at < PRINT_EVERY_MS)) return;
    printed = { phase: phaseOf(next), at: io.now() };
    printNote(context, `… ${next}`);
  };
  return showWaiting(
    context,
    () => status,
    () => work(report),
  );
}

function phaseOf(status: string): string {
  return status.split(':')[0] ?? '';
}

/** Reports progress on stderr, unless the output is JSON or YAML. */
export function progressOf(context: Context): Progress {
  return isText(context) ? terminalProgress() : silentProgress();
}

/** In a terminal, shows a label and the elapsed time while `work` runs. */
export async function showWaiting<T>(
  context: Context,
  what: string | (() => string),
  work: () => Promise<T>,
): Promise<T> {
  const line = liveLine(context.io, isText(context));
  const since = context.io.now();
  const doing = () => (typeof what === 'string' ? what : what());
  const stop = line.redraw(() => `… ${doing()}, ${formatDuration(context.io.now() - since)}`);
  try {
    return await work();
  } finally {
    stop();
  }
}
