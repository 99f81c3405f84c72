import { decodeText, normalizeWhitespace } from '../../domain/text-file.ts';

/**
 * File content that supports partial replacement while preserving every other byte, including UTF-16, a byte-order
 * mark, CRLF and lookalike space characters.
 */
export interface WrittenText {
  /** The normalized text that the inventory parser reads. */
  plain: string;
  /** Replaces `plain` from `start` to `end`. */
  replace(start: number, end: number, text: string): WrittenText;
  bytes(): Buffer;
}

interface Encoding {
  decode(bytes: Buffer): string;
  encode(text: string): Buffer;
}

function encodingNamed(name: BufferEncoding): Encoding {
  return { decode: (bytes) => bytes.toString(name), encode: (text) => Buffer.from(text, name) };
}

const utf8 = encodingNamed('utf8');
const utf16le = encodingNamed('utf16le');
const utf16be: Encoding = {
  decode: (bytes) => utf16le.decode(swapped(bytes)),
  encode: (text) => swapped(utf16le.encode(text)),
};
/** For comments in a legacy code page: Latin-1 round-trips every byte. */
const anyBytes = encodingNamed('latin1');

export function writtenTextOf(bytes: Buffer = Buffer.alloc(0)): WrittenText {
  const read = decodeText(bytes);
  const encoding = [utf8, utf16le, utf16be].find((one) => {
    const text = one.decode(bytes);
    return text.replace(/^\uFEFF/, '') === read && one.encode(text).equals(bytes);
  });
  return textIn(encoding ?? anyBytes, (encoding ?? anyBytes).decode(bytes));
}

function textIn(encoding: Encoding, raw: string): WrittenText {
  const { plain, offsets } = plainOf(raw);
  const lineEnd = /\r\n|\r|\n/.exec(raw)?.[0] ?? '\n';
  return {
    plain,
    replace(start, end, text) {
      const written = text.replaceAll('\n', lineEnd);
      return textIn(encoding, raw.slice(0, offsets[start]) + written + raw.slice(offsets[end]));
    },
    bytes: () => encoding.encode(raw),
  };
}

/** `offsets` maps each index of `plain`, including its end, to an index in `raw`. */
function plainOf(raw: string): { plain: string; offsets: number[] } {
  const offsets: number[] = [];
  let plain = '';
  for (const { 0: piece, index } of raw.matchAll(/\r\n|[^]/gu)) {
    const kept = normalizeWhitespace(piece);
    for (let unit = 0; unit < kept.length; unit++) offsets.push(index + unit);
    plain += kept;
  }
  return { plain, offsets: [...offsets, raw.length] };
}

function swapped(bytes: Buffer): Buffer {
  return bytes.length % 2 === 0 ? Buffer.from(bytes).swap16() : Buffer.alloc(0);
}
