/**
 * Decodes a user-edited file, such as an inventory, allowed signers or a profile. Windows editors, shells and chat
 * tools may save UTF-16 or insert unusual spaces and invisible characters. Legacy code pages are not guessed: invalid
 * bytes become U+FFFD.
 */
export function decodeTextFile(bytes: Uint8Array): string {
  return normalizeWhitespace(decodeText(bytes));
}

/** Detects the encoding from the byte order mark or, without one, from the zero bytes in UTF-16 plain text. */
export function decodeText(bytes: Uint8Array): string {
  const [first, second] = bytes;
  const isLittle = (first === 0xff && second === 0xfe) || (first !== 0 && second === 0);
  const isBig = (first === 0xfe && second === 0xff) || (first === 0 && second !== 0);
  return new TextDecoder(isLittle ? 'utf-16le' : isBig ? 'utf-16be' : 'utf-8').decode(bytes);
}

/** Normalizes line endings to `\n` and all spaces to U+0020, and removes invisible marks. */
export function normalizeWhitespace(text: string): string {
  return text
    .replaceAll(/\r\n?/g, '\n')
    .replaceAll(/[\p{Zs}\p{Zl}\p{Zp}]/gu, ' ')
    .replaceAll(/[\u00AD\u200B\u200E\u200F\u202A-\u202E\u2060-\u2069\uFEFF]/g, '');
}

/** The quotes that word processors substitute for " and '. */
export const curlyQuote = /[“”„‟‘’‚‛«»]/;
