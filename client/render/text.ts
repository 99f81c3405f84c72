import { cut, wrapWords } from '../../domain/text.ts';
import { type Style, styleFor } from '../../lib/style.ts';

export { type Style, styleFor };

/** The default width of a terminal, and of a ticket. */
export const PAGE_WIDTH = 80;
/** For the tables of `-o wide`. */
export const WIDE = 200;

export const plain: Style = styleFor(false);

// oxlint-disable-next-line no-control-regex -- the pattern is meant to match control characters
const unprintable = /[\u0000-\u0008\u000b-\u001f\u007f-\u009f\u202a-\u202e\u2066-\u2069]/g;

const INDENT = ' '.repeat(11);

/** Replaces control characters: a log line from a node could otherwise overwrite the plan that is being approved. */
export function printable(text: string): string {
  return text.replace(/\r\n?/g, '\n').replace(unprintable, '\ufffd');
}

/** Like `printable`, collapsed to one line. */
export function oneLine(text: string): string {
  return printable(text).replace(/\s+/g, ' ').trim();
}

/** Wraps text to `width`, starting each line with `indent`. Longer words are not split. */
export function wrap(text: string, indent = '', width = PAGE_WIDTH, first = indent): string {
  const [word = '', ...words] = oneLine(text).split(' ');
  return wrapWords([first + word, ...words], width, indent).join('\n');
}

/** Placeholder for a non-breaking space; never occurs in text. */
const GLUE = '\ue000';
/** Longer code is wrapped, because it would not fit beside a label. */
const LONGEST_CODE = PAGE_WIDTH - 12;

/** Like `wrap`, but keeps code in backticks on one line, so that a command can be copied. */
export function wrapKeepingCode(
  text: string,
  indent = '',
  width = PAGE_WIDTH,
  first = indent,
  longest = LONGEST_CODE,
): string {
  const whole = text.replace(/`[^`]*`/g, (code) =>
    code.length > longest ? code : code.replaceAll(' ', GLUE),
  );
  return wrap(whole, indent, width, first).replaceAll(GLUE, ' ');
}

/** Only the last column may be long; it is truncated so that the row fits `width`. */
export function table(
  head: readonly string[],
  rows: readonly (readonly string[])[],
  width = PAGE_WIDTH,
): string {
  const cells = [head, ...rows].map((row) => row.map(oneLine));
  const widths = head.map((_, column) => Math.max(...cells.map((row) => (row[column] ?? '').length)));
  const before = widths.slice(0, -1).reduce((sum, each) => sum + each + 2, 0);
  const last = Math.max(12, width - before);
  return cells
    .map((row) =>
      row
        .map((cell, column) =>
          column === head.length - 1 ? cut(cell, last) : cell.padEnd(widths[column] ?? 0),
        )
        .join('  ')
        .trimEnd(),
    )
    .join('\n');
}

export function plural(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}

export function joinNonEmpty(parts: readonly string[], separator = '\n'): string {
  return parts.filter((part) => part !== '').join(separator);
}

/**
 * Renders text beside a label, followed by commands, which are never wrapped. Labels longer than nine characters wrap,
 * so keep them short. Empty if there is no text and no command.
 */
export function labeled(label: string, text: string, style: Style, commands: readonly string[] = []): string {
  // A command that starts a repair must survive being copied, however long it is.
  const glued = text.replace(/`cpr (recover|rescue) [^`]*`/g, (code) => code.replaceAll(' ', GLUE));
  const textLines = text === '' ? [] : wrapKeepingCode(glued, '', PAGE_WIDTH - INDENT.length).split('\n');
  const lines = [...textLines, ...commands.map((command) => `  ${command}`)];
  if (lines.length === 0) return '';
  const labels = wrap(label, '', INDENT.length - 2).split('\n');
  return Array.from({ length: Math.max(lines.length, labels.length) }, (_, index) => {
    const labelPart = cut(labels[index] ?? '', INDENT.length - 2);
    return `${style.dim(labelPart)}${' '.repeat(INDENT.length - labelPart.length)}${lines[index] ?? ''}`.trimEnd();
  }).join('\n');
}
