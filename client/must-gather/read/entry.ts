import { createReadStream } from 'node:fs';
import { messageOf } from '../../../activities/common/failure.ts';
import { truncated } from './formats/bytes.ts';
import { UnsupportedFormat } from './formats/format.ts';

/** One file of a must-gather, in a directory or in an archive. */
export interface Entry {
  /** The path in the archive, or relative to the directory. It is never used for writing. */
  path: string;
  /** The path of the inner archive that contains the file, if any. It is a prefix of `path`. */
  archive?: string;
  /** Modification time in ms. */
  changedMs: number;
  /**
   * Decompressed if the file is compressed. Read this before requesting the next entry, or skip it. Never throws: the
   * stream ends at damaged data.
   */
  content: () => AsyncIterable<Uint8Array>;
}

/** Cancellation and callbacks for a read. */
export interface ReadHooks {
  signal: AbortSignal;
  /** Bytes read from disk. `of` is 0 if the total is unknown. */
  progress: (bytes: number, of: number) => void;
  /** What could not be read, and why. */
  damaged: (what: string) => void;
  /**
   * Like `damaged`, for a file that another program can extract. `path` is empty for the outermost archive.
   */
  unsupported: (path: string, error: UnsupportedFormat) => void;
}

/** Reports why a file could not be read, unless reading was stopped. */
export function reportFailure(
  path: string,
  error: unknown,
  { signal, damaged, unsupported }: ReadHooks,
): void {
  if (signal.aborted) return;
  // This is how zlib reports the early end of its input.
  const isTruncated = (error as NodeJS.ErrnoException).code === 'Z_BUF_ERROR';
  damaged(`${path || 'archive'}: ${messageOf(isTruncated ? truncated() : error)}`);
  if (error instanceof UnsupportedFormat) unsupported(path, error);
}

/** Returns a function that streams a file. Progress is the sum over all its calls, out of `total` bytes. */
export function createFileReader({ signal, progress }: ReadHooks, total: number) {
  let bytes = 0;
  return async function* (path: string): AsyncGenerator<Uint8Array> {
    const chunks: AsyncIterable<Buffer> = createReadStream(path, { highWaterMark: 256 * 1024, signal });
    for await (const chunk of chunks) {
      progress((bytes += chunk.length), total);
      yield chunk;
    }
  };
}
