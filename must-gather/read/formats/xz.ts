import type { Bytes } from './bytes.ts';
import { throughProgram } from './program.ts';

/** The library decodes one stream at a time, so xz inside xz would wait for itself forever. */
let isLibraryBusy = false;

export async function* fromXz(bytes: Bytes): AsyncGenerator<Uint8Array> {
  if (isLibraryBusy) return yield* throughProgram('xz', bytes);
  isLibraryBusy = true;
  try {
    const { XzReadableStream } = (await import('xz-decompress')).default;
    yield* new XzReadableStream(ReadableStream.from(bytes));
  } catch (cause) {
    // The library reports only a number.
    throw new Error('the xz data is truncated or corrupt', { cause });
  } finally {
    isLibraryBusy = false;
  }
}
