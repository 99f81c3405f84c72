/** Helpers for user-facing text. Markdown output is escaped by `pages/markdown.ts`. */

/** Capitalizes the first word, unless it is a node name, which must keep its spelling. */
export function sentenceCase(text: string): string {
  return /^[a-z]+(?![-.\d\w])/.test(text) ? text.charAt(0).toUpperCase() + text.slice(1) : text;
}

/** Control, zero-width and direction override characters, which can make a name look empty or like another name. */
export const invisible = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu;

/** The start of an untrusted value, quoted and safe to display: one line, no control characters. */
export function excerpt(value: unknown, length = 40): string {
  const text = typeof value === 'string' ? value.slice(0, 4 * length) : `a ${typeof value}`;
  const line = text.replaceAll(invisible, ' ');
  return JSON.stringify(line.length > length ? `${line.slice(0, length - 1)}…` : line);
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

/** `64 MiB`, `8.0 GiB`. */
export function sizeOf(bytes: number): string {
  const mebibytes = bytes / 1024 ** 2;
  return mebibytes < 1024 ? `${Math.round(mebibytes)} MiB` : `${(mebibytes / 1024).toFixed(1)} GiB`;
}

/** Truncates text to `length`, including the ellipsis. */
export function cut(text: string, length: number): string {
  return text.length <= length ? text : `${text.slice(0, Math.max(0, length - 1))}…`;
}
