import { linesOf } from '../../connections/node/script-values.ts';

/** One line of `journalctl -o short-unix`. */
export interface JournalLine {
  atMs: number;
  /** The process name. */
  from: string;
  text: string;
}

export function parseJournal(journal: string): JournalLine[] {
  return linesOf(journal).flatMap((line) => {
    const [, seconds, from = '', text = ''] =
      /^(\d{1,12}\.\d+) \S+ ([^\s[:]+)(?:\[\d+\])?: (.*)/.exec(line) ?? [];
    return seconds === undefined ? [] : { atMs: Math.floor(Number(seconds) * 1000), from, text };
  });
}

/** The lines since the previous exit. systemd's own lines matter only if it could not execute the program. */
export function linesOfRun(journal: JournalLine[]): string[] {
  const previous = journal.findLastIndex(
    ({ from, text }) => from === 'systemd' && /process exited|Stopped /.test(text),
  );
  return journal
    .slice(previous + 1)
    .filter(({ from, text }) => from !== 'systemd' || /Failed (?:at step|to )/.test(text))
    .map(({ text }) => text);
}
