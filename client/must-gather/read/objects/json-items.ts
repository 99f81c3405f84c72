import { tryParseJson } from '../../../../domain/approvals/input.ts';
import { maxObjectBytes } from '../limits.ts';
import type { Parser } from '../text.ts';
import { type ItemSink, reasons } from './items.ts';

const [QUOTE, BACKSLASH, OPEN_OBJECT, CLOSE_OBJECT, OPEN_ARRAY, CLOSE_ARRAY] = Buffer.from('"\\{}[]');

/** Finds the objects in a top-level array or in `items` by counting brackets, and parses one at a time. */
export function createJsonParser(sink: ItemSink): Parser {
  let depth = 0;
  let inString = false;
  let isEscaped = false;
  /** The last string in the top-level object, which is the key if an array follows. */
  let key = '';
  /** The depth inside the list. Undefined outside it. */
  let listDepth: number | undefined;
  let isList = false;
  /** The bytes of the current object from earlier chunks. Undefined between objects. */
  let parts: Buffer[] | undefined;
  let bytes = 0;
  const keep = (part: Buffer) => {
    if ((bytes += part.length) <= maxObjectBytes) parts?.push(part);
  };
  const flush = () => {
    const text = Buffer.concat(parts ?? []).toString('utf8');
    parts = undefined;
    if (bytes > maxObjectBytes) return sink.skipped(reasons.tooLarge);
    const value = tryParseJson(text);
    if (value === undefined) sink.skipped('an object is not valid JSON');
    else sink.item(value);
  };
  /** Where the current object starts in the current chunk. */
  let from = 0;
  const readString = (byte: number) => {
    if (isEscaped) isEscaped = false;
    else if (byte === BACKSLASH) isEscaped = true;
    else if (byte === QUOTE) inString = false;
    else if (depth === 1 && key.length <= 'items'.length) key += String.fromCodePoint(byte);
  };
  const openObject = (at: number) => {
    if (depth === 0) isList = false;
    if (depth === (listDepth ?? 0)) [parts, bytes, from] = [[], 0, at];
    depth += 1;
  };
  const openArray = () => {
    if (listDepth === undefined && (depth === 0 || (depth === 1 && key === 'items')))
      [listDepth, isList, parts] = [depth + 1, true, undefined];
    depth += 1;
  };
  const close = (chunk: Buffer, at: number) => {
    if (depth === listDepth) listDepth = undefined;
    depth -= 1;
    if (!parts || depth !== (isList ? listDepth : 0)) return;
    keep(chunk.subarray(from, at + 1));
    flush();
  };
  return {
    write(chunk) {
      from = 0;
      for (let at = 0; at < chunk.length; at += 1) {
        const byte = chunk[at]!;
        if (inString) readString(byte);
        else if (byte === QUOTE) [inString, key] = [true, ''];
        else if (byte === OPEN_OBJECT) openObject(at);
        else if (byte === OPEN_ARRAY) openArray();
        else if (byte === CLOSE_OBJECT || byte === CLOSE_ARRAY) close(chunk, at);
      }
      if (parts) keep(chunk.subarray(from));
    },
    end() {
      if (depth !== 0) sink.skipped(reasons.truncated);
    },
  };
}
