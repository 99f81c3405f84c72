import type { Entry } from './entry.ts';
import { maxFileBytes } from './limits.ts';

/** Longer lines are truncated; no pattern matches that far into a line. */
const maxLineBytes = 64 * 1024;
const NEWLINE = 0x0a;

/** Consumes a file in chunks. */
export interface Parser {
  write: (chunk: Buffer) => void;
  end: () => void;
}

/** Reads a whole file. Undefined if it is too large to hold in memory. */
export async function textOf(entry: Entry): Promise<string | undefined> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of chunksOf(entry)) {
    bytes += chunk.length;
    if (bytes > maxFileBytes) return undefined;
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString('utf8');
}

/** Streams lines, because a log may not fit in memory. */
export async function forEachLine(entry: Entry, use: (line: string) => void): Promise<void> {
  const lines = createLineParser((line) => use(line), maxLineBytes);
  for await (const chunk of chunksOf(entry)) lines.write(chunk);
  lines.end();
}

export async function* chunksOf({ content }: Entry): AsyncGenerator<Buffer> {
  for await (const chunk of content()) yield Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length);
}

/** Each line is decoded separately, because a substring would keep its whole chunk in memory. */
export function createLineParser(use: (line: string, hasNewline: boolean) => void, maxBytes: number): Parser {
  let parts: Buffer[] = [];
  let bytes = 0;
  const keep = (part: Buffer) => {
    if (part.length === 0 || bytes >= maxBytes) return;
    parts.push(part);
    bytes += part.length;
  };
  const flush = (hasNewline: boolean) => {
    const line = Buffer.concat(parts).toString('utf8', 0, maxBytes);
    [parts, bytes] = [[], 0];
    use(line, hasNewline);
  };
  return {
    write(chunk) {
      let from = 0;
      for (let to = chunk.indexOf(NEWLINE); to >= 0; to = chunk.indexOf(NEWLINE, from)) {
        if (bytes === 0) use(chunk.toString('utf8', from, Math.min(to, from + maxBytes)), true);
        else {
          keep(chunk.subarray(from, to));
          flush(true);
        }
        from = to + 1;
      }
      keep(chunk.subarray(from));
    },
    end() {
      if (bytes > 0) flush(false);
    },
  };
}
