import { liveLine } from '../../../lib/live-line.ts';
import type { Context } from '../../context.ts';
import { isText, printNote, styleOf } from '../../terminal/output.ts';
import { type Group, renderGroup } from './render.ts';

export interface Screen {
  /** Shows which checks are pending. Entries later removed from `names` disappear from the line. */
  wait(names: Iterable<string>): void;
  show(group: Group): void;
  /** Reports progress where the pending checks cannot be shown: without a terminal. */
  count(total: number): void;
  close(): void;
}

const MAX_NAMED = 3;

/** Text output shows each group as soon as it completes; JSON and YAML are printed at the end. */
export function createScreen(context: Context): Screen {
  const line = liveLine(context.io, isText(context));
  const since = context.io.now();
  let waiting: Iterable<string> = [];
  let stop: (() => void) | undefined;
  const draw = () => {
    const seconds = Math.round((context.io.now() - since) / 1000);
    const names = [...waiting];
    const what = names.length > MAX_NAMED ? `${names.length} more clusters` : names.join(', ');
    return `… checking ${what}, ${seconds} s`;
  };
  return {
    wait(names) {
      stop?.();
      waiting = names;
      stop = line.redraw(draw);
    },
    show(group) {
      if (!isText(context)) return;
      stop?.();
      context.io.out(`${renderGroup(group, styleOf(context))}\n\n`);
      stop = [...waiting].length > 0 ? line.redraw(draw) : undefined;
    },
    count(total) {
      const done = total - [...waiting].length;
      if (!context.io.live && done < total && done % Math.max(50, Math.ceil(total / 10)) === 0)
        printNote(context, `… checked ${done} of ${total} clusters`);
    },
    close: () => stop?.(),
  };
}
