import { ByteReader, type Bytes } from './bytes.ts';
import { throughProgram } from './program.ts';

/** The library decodes one stream at a time, so xz inside xz would wait for itself forever. */
let isLibraryBusy = false;
/** The one integrity check that the library lacks. */
const SHA256 = 0x0a;

export async function* fromXz(bytes: Bytes): AsyncGenerator<Uint8Array> {
  const reader = new ByteReader(bytes);
  const check = (await reader.peek(8))[7];
  if (isLibraryBusy || check === SHA256) return yield* throughProgram('xz', reader.rest());
  isLibraryBusy = true;
  try {
    const { XzReadableStream } = (await import('xz-decompress')).default;
    yield* new XzReadableStream(ReadableStream.from(reader.rest()));
  } catch (cause) {
    // The library reports only a number.
    throw new Error('the xz data is truncated or corrupt', { cause });
  } finally {
    isLibraryBusy = false;
  }
}
