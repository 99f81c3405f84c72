import { formatDuration } from '../../domain/text.ts';
import { liveLine } from '../../lib/live-line.ts';
import type { Context } from '../context.ts';
import { isText } from './output.ts';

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
