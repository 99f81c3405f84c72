import type { HostUnit } from '../../domain/cluster/host.ts';
import { linesOf, requireValue, type Values } from '../connections/node/script-values.ts';
import { parseUnit } from '../kubelet/parse/kubelet.ts';
import { exitErrorIn } from '../logs/exit-error.ts';
import { redact } from '../redact.ts';

/** One line of `journalctl -o short-unix`. */
export interface JournalLine {
  atMs: number;
  /** The process name. */
  from: string;
  text: string;
}

export function parseJournal(journal: string): JournalLine[] {
  return linesOf(journal).flatMap((line) => {
    const [, seconds, from = '', text = ''] = /^(\d+\.\d+) \S+ ([^\s[:]+)(?:\[\d+\])?: (.*)/.exec(line) ?? [];
    return seconds === undefined ? [] : { atMs: Math.floor(Number(seconds) * 1000), from, text };
  });
}

const RECENT_MS = 5 * 60_000;
const failedExit = /(?:Main|Control) process exited, code=\w+,? (status=[1-9]\S*)/;

export function parseHostUnit(values: Values, key: string, name: string, nowMs: number): HostUnit {
  const journal = parseJournal(values[`${key}.journal`] ?? '');
  const failures = journal.filter(({ from, text }) => from === 'systemd' && failedExit.test(text));
  const unit = {
    name,
    ...parseUnit(requireValue(values, key)),
    recentFailures: failures.filter(({ atMs }) => nowMs - atMs < RECENT_MS).length,
  };
  const last = failures.at(-1);
  if (!last) return unit;
  const error = exitErrorIn(linesOfRun(journal.slice(0, journal.indexOf(last))));
  const lastExit = redact(failedExit.exec(last.text)?.[1] ?? '', 40);
  return { ...unit, lastExit, ...(error === undefined ? {} : { error }) };
}

/** The lines since the previous exit. systemd's own lines matter only if it could not execute the program. */
function linesOfRun(journal: JournalLine[]): string[] {
  const previous = journal.findLastIndex(
    ({ from, text }) => from === 'systemd' && /process exited|Stopped /.test(text),
  );
  return journal
    .slice(previous + 1)
    .filter(({ from, text }) => from !== 'systemd' || /Failed (?:at step|to )/.test(text))
    .map(({ text }) => text);
}
