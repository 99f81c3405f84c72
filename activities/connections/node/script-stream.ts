import type { Marker } from './script-result.ts';
import type { NodeStreamCall } from './transport.ts';

/** Limit for output other than the file: marker lines and sshd banners. */
const MAX_TEXT_BYTES = 1024 * 1024;

/**
 * Separates the file in a script's output from the text around it. The file follows a line
 * `@@cpr-stream <run> <step> <nonce> <bytes>` and has exactly that many bytes. Before it, lines
 * `@@cpr-progress <nonce> <phase>` may say what the script is doing.
 */
export interface StreamParts {
  /** Forwards the part of this chunk that belongs to the file. Throws if the output is malformed. */
  take(chunk: Buffer): Promise<void>;
  /** The text around the file, for `readResult`. */
  text(): string;
  /** Whether every byte of the file has arrived. */
  isComplete(): boolean;
}

export function createStreamParts(
  { runId, step, nonce }: Marker,
  { maxBytes, body, onProgress }: Pick<NodeStreamCall, 'maxBytes' | 'body' | 'onProgress'>,
): StreamParts {
  const header = `@@cpr-stream ${runId} ${step} ${nonce} `;
  let before = Buffer.alloc(0);
  let remaining: number | undefined;
  let total = 0;
  const after: Buffer[] = [];
  let textBytes = 0;
  async function takeBody(chunk: Buffer): Promise<void> {
    const own = chunk.subarray(0, remaining);
    remaining = (remaining ?? 0) - own.length;
    if (own.length > 0) await body(own, total);
    keepText(chunk.subarray(own.length));
  }
  function keepText(chunk: Buffer): void {
    textBytes += chunk.length;
    if (textBytes > MAX_TEXT_BYTES)
      throw new Error(`more than ${MAX_TEXT_BYTES} bytes of output outside the file`);
    if (chunk.length > 0) after.push(chunk);
  }
  return {
    async take(chunk) {
      if (remaining !== undefined) return takeBody(chunk);
      before = Buffer.concat([before, chunk]);
      const found = headerIn(before, header);
      if (!found) {
        if (before.length > MAX_TEXT_BYTES)
          throw new Error(`more than ${MAX_TEXT_BYTES} bytes of output before the file`);
        const phase = lastPhaseIn(before, nonce);
        if (phase !== undefined) onProgress?.(phase);
        return;
      }
      if (found.bytes > maxBytes)
        throw new Error(`the file is ${found.bytes} bytes, over the limit of ${maxBytes}`);
      remaining = total = found.bytes;
      const rest = before.subarray(found.end);
      before = before.subarray(0, found.end);
      await takeBody(rest);
    },
    text: () => Buffer.concat([before, ...after]).toString('utf8'),
    isComplete: () => remaining === 0,
  };
}

function headerIn(text: Buffer, header: string): { bytes: number; end: number } | undefined {
  const at = text.indexOf(`\n${header}`);
  const end = at < 0 ? -1 : text.indexOf('\n', at + 1);
  if (end < 0) return undefined;
  const written = text.toString('latin1', at + 1 + header.length, end);
  if (!/^\d{1,15}$/.test(written)) throw new Error('the stream header has no valid file size');
  return { bytes: Number(written), end: end + 1 };
}

function lastPhaseIn(text: Buffer, nonce: string): string | undefined {
  const lines = text.toString('utf8').matchAll(new RegExp(`^@@cpr-progress ${nonce} (.*)\\n`, 'gm'));
  return [...lines].at(-1)?.[1];
}
