import type { Entry } from './entry.ts';
import { inflated } from './gzip.ts';

/** Far larger than any relevant object file. Parsing takes 70 times the file size in memory. */
const maxFileBytes = 16 * 1024 * 1024;
/** Longer lines are truncated; no pattern matches that far into a line. */
const maxLineLength = 64 * 1024;

/** Reads a whole file. Undefined if it is too large to hold in memory. */
export async function textOf({ content }: Entry): Promise<string | undefined> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of inflated(content())) {
    bytes += chunk.length;
    if (bytes > maxFileBytes) return undefined;
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString('utf8');
}

/** Streams lines, because a log may not fit in memory. */
export async function forEachLine({ content }: Entry, use: (line: string) => void): Promise<void> {
  const decoder = new TextDecoder();
  let rest = '';
  for await (const chunk of inflated(content())) {
    const text = rest + decoder.decode(chunk, { stream: true });
    let from = 0;
    for (let to = text.indexOf('\n'); to >= 0; to = text.indexOf('\n', from)) {
      use(text.slice(from, Math.min(to, from + maxLineLength)));
      from = to + 1;
    }
    rest = text.slice(from, from + maxLineLength);
  }
  if (rest !== '') use(rest);
}
