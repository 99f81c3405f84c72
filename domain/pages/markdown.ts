import { formatDuration, invisible } from '../text.ts';

/**
 * Helpers for embedding untrusted cluster text in Markdown. A log line, reason or name can contain anything, such as a
 * table pipe, a link or a terminal escape sequence.
 */

/** One line, no control characters, at most `length` characters. */
export function plain(text: string, length = 400): string {
  const line = text
    .slice(0, 4 * length)
    .replaceAll(ansi, '')
    .replaceAll(invisible, ' ')
    .replaceAll(/\s+/g, ' ')
    .trim()
    .toWellFormed();
  return line.length > length ? `${line.slice(0, length - 1).toWellFormed()}…` : line;
}

/**
 * This is a constant because the workflow bundler expands the literal to a 27 kB `RegExp()` call, which is too slow to
 * evaluate repeatedly.
 */
const underscoreOutsideWord = /(?<![\p{L}\p{N}])_|_(?![\p{L}\p{N}])/gu;

/** Like `plain`, and also escapes Markdown syntax. Safe in tables, lists and paragraphs. */
export function safe(text: string, length?: number): string {
  return plain(text, length)
    .replaceAll(/[\\`*[\]<>|~&]/g, String.raw`\$&`)
    .replaceAll(underscoreOutsideWord, String.raw`\_`)
    .replace(/^([#+=-]|\d+(?=[.)]))/, leading);
}

/** Code spans have no escaping, so backticks (which end the span) and pipes (which end a table cell) are replaced. */
export function code(text: string, length?: number): string {
  return `\`${plain(text, length).replaceAll('`', "'").replaceAll('|', '¦')}\``;
}

/** Joins parts with blank lines, skipping empty ones. */
export function paragraphs(...parts: (string | false | undefined)[]): string {
  return parts.filter((part) => part).join('\n\n');
}

/** A fenced block for trusted text, such as JSON to paste. */
export function block(text: string, language = ''): string {
  return `\`\`\`${language}\n${text}\n\`\`\``;
}

/** Cells must already be escaped. */
export function table(head: string[], rows: string[][]): string {
  return [head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}

export function list(items: string[]): string {
  return items.map((item) => `- ${item}`).join('\n');
}

/** Extracts `12:03:41` from an ISO 8601 UTC time. Other text is shown as is. */
export function clock(time: string | undefined): string {
  const match = /T(\d{2}:\d{2}:\d{2})/.exec(time ?? '');
  return match?.[1] ?? safe(time ?? '', 40);
}

/** `850 ms`, `12.3 s`, `4 min 10 s`, `2 h 5 min`. Empty if either time is unknown. */
export function span(from: string | undefined, to: string | undefined): string {
  const milliseconds = Date.parse(to ?? '') - Date.parse(from ?? '');
  return Number.isNaN(milliseconds) ? '' : duration(milliseconds);
}

export function duration(milliseconds: number): string {
  if (milliseconds < 1_000) return `${Math.round(milliseconds)} ms`;
  if (milliseconds < 59_950) return `${(milliseconds / 1_000).toFixed(1)} s`;
  return formatDuration(milliseconds, { pad: false });
}

// eslint-disable-next-line no-control-regex
const ansi = /\u001B(?:\[[0-?]*[ -/]*[@-~]|\][^\u0007\u001B]*(?:\u0007|\u001B\\)?|.)?/g;

/** Escapes a heading or list marker at the start of a line. */
function leading(match: string): string {
  return /\d/.test(match) ? `${match}\\` : `\\${match}`;
}
