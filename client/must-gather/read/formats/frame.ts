import type { Transform } from 'node:stream';
import type { Zlib } from 'node:zlib';
import type { ByteReader, Bytes } from './bytes.ts';

/** Decompresses one deflate stream or zstd frame, whose length is unknown, and leaves what follows it in `reader`. */
export async function* oneFrame(reader: ByteReader, decoder: Transform & Zlib): AsyncGenerator<Uint8Array> {
  async function feed() {
    let written = 0;
    for await (const chunk of reader.rest()) {
      written += chunk.length;
      // A decoder that fails or is abandoned closes without calling back.
      await new Promise((resolve) => {
        decoder.once('close', resolve).write(chunk, () => resolve(decoder.off('close', resolve)));
      });
      const unused = written - decoder.bytesWritten;
      if (unused > 0 || decoder.destroyed) return reader.unread(chunk.subarray(chunk.length - unused));
    }
  }
  const fed = feed().then(
    () => decoder.end(),
    (error: Error) => decoder.destroy(error),
  );
  yield* decoder as Bytes;
  await fed;
}
