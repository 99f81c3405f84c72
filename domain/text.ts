/** Helpers for user-facing text. Markdown output is escaped by `pages/markdown.ts`. */

/** Capitalizes the first word, unless it is the name of a node or a program, which must keep its spelling. */
export function sentenceCase(text: string): string {
  return /^(?!(?:etcd|kubeadm|containerd|cpr)\b)[a-z]+(?![-.\d\w])/.test(text)
    ? text.charAt(0).toUpperCase() + text.slice(1)
    : text;
}

/** For text that ends with a quoted error or a person's reason, which may have its own punctuation. */
export function withPeriod(text: string): string {
  return /[.!?]$/.test(text) ? text : `${text}.`;
}

export function asSentence(text: string): string {
  return sentenceCase(withPeriod(text));
}

/** Control, zero-width and direction override characters, which can make a name look empty or like another name. */
export const invisible = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu;

/** The start of an untrusted value, quoted and safe to display: one line, no control characters. */
export function excerpt(value: unknown, length = 40): string {
  const text = typeof value === 'string' ? value.slice(0, 4 * length) : `a ${typeof value}`;
  return JSON.stringify(cut(text.replaceAll(invisible, ' '), length));
}

/** `a`, `a and b`, `a, b and c`. */
export function listOf(names: readonly string[]): string {
  const last = names.at(-1) ?? '';
  return names.length < 2 ? last : `${names.slice(0, -1).join(', ')} and ${last}`;
}

/** For long lists, the first three names and a count of the rest. */
export function shortListOf(names: readonly string[]): string {
  return names.length <= 4 ? listOf(names) : listOf([...names.slice(0, 3), `${names.length - 3} more`]);
}

/** Truncates text to `length`, including the ellipsis. */
export function cut(text: string, length: number): string {
  return text.length <= length ? text : `${text.slice(0, Math.max(0, length - 1))}…`;
}

/** Like `cut`, but keeps the end, where a Go error has its cause. */
export function cutMiddle(text: string, length: number): string {
  if (text.length <= length) return text;
  const head = Math.floor(length / 3);
  return `${text.slice(0, head)}…${text.slice(text.length - (length - head - 1))}`;
}

/** The longest word that fits beside a label on a screen of 80 columns. */
const LONGEST_WORD = 69;

/**
 * Shortens an error for display, without cutting a host, port or ordinary word in two. Long words are shortened first,
 * because they cannot be wrapped. If the text is still too long, words are removed from its middle.
 */
export function abridge(error: string, length: number): string {
  const text = error.replaceAll(/\S+/g, (word) => (word.length > LONGEST_WORD ? abridgeWord(word) : word));
  if (text.length <= length) return text;
  const [head, tail] = [text.slice(0, length / 2), text.slice(-length / 2)];
  return `${head.replace(/ \S*$/, '')} … ${tail.replace(/^\S* /, '')}`;
}

/** A URL keeps its host and port, and as many of the last parts of its path as fit. */
function abridgeWord(word: string): string {
  const [origin] = /^\S{0,20}?:\/\/[^/]{1,260}\//.exec(word) ?? [];
  if (origin === undefined) return cutMiddle(word, LONGEST_WORD);
  const end = word.slice(word.length - Math.max(0, LONGEST_WORD - origin.length - 1));
  return `${origin}…${end.slice(Math.max(0, end.indexOf('/')))}`;
}

/** Fills lines up to `width`. `indent` starts each line after the first. A word is never split. */
export function wrapWords(
  [first = '', ...words]: string[],
  width: number,
  indent: string,
  canStartLine: (word: string) => boolean = () => true,
): string[] {
  const lines = [first];
  for (const word of words) {
    const longer = `${lines.at(-1)} ${word}`;
    if (longer.length > width && canStartLine(word)) lines.push(`${indent}${word}`);
    else lines[lines.length - 1] = longer;
  }
  return lines;
}

/** `512 B`, `41 KiB`, `64 MiB`, `8.0 GiB`. */
export function sizeOf(bytes: number): string {
  if (bytes < 1024) return `${Math.round(bytes)} B`;
  if (bytes < 1024 ** 2) return `${Math.round(bytes / 1024)} KiB`;
  return bytes < 1024 ** 3 ? `${Math.round(bytes / 1024 ** 2)} MiB` : `${(bytes / 1024 ** 3).toFixed(1)} GiB`;
}

/** `64 MiB of 2.0 GiB`. */
export function progressOf(bytes: number, total: number): string {
  return `${sizeOf(Math.min(bytes, total))} of ${sizeOf(total)}`;
}

/** The two largest units: `41 s`, `3 min 05 s`, `5 min`, `2 h 10 min`, `3 d 04 h`. Padding keeps timers aligned. */
export function formatDuration(ms: number, { pad = true } = {}): string {
  const twoUnits = (large: string, small: number, unit: string) =>
    small === 0 ? large : `${large} ${String(small).padStart(pad ? 2 : 1, '0')} ${unit}`;
  const seconds = Math.max(0, Math.round(ms / 1000));
  if (seconds < 60) return `${seconds} s`;
  const minutes = Math.floor(seconds / 60);
  if (minutes < 60) return twoUnits(`${minutes} min`, seconds % 60, 's');
  const hours = Math.floor(minutes / 60);
  if (hours < 48) return twoUnits(`${hours} h`, minutes % 60, 'min');
  return twoUnits(`${Math.floor(hours / 24)} d`, hours % 24, 'h');
}

/** The message of any thrown value. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

export function timeText(time: string): string {
  return `${time.slice(0, 19).replace('T', ' ')} UTC`;
}
