import { createInflateRaw } from 'node:zlib';
import { type ByteReader, type Bytes, truncated } from './bytes.ts';
import { chunkSize } from './decompress.ts';
import { descriptorSignature } from './zip-header.ts';

/** Inflates one deflate stream, and leaves the bytes after it in `reader`. */
export async function* inflatedUntilEnd(reader: ByteReader): AsyncGenerator<Uint8Array> {
  const inflate = createInflateRaw({ chunkSize });
  async function feed() {
    for (let written = 0; ;) {
      const chunk = await reader.readSome();
      if (chunk.length === 0) throw truncated();
      written += chunk.length;
      await new Promise((resolve) => {
        inflate.once('close', resolve).write(chunk, () => resolve(inflate.off('close', resolve)));
      });
      const unused = written - inflate.bytesWritten;
      if (unused > 0 || inflate.destroyed) return reader.unread(chunk.subarray(chunk.length - unused));
    }
  }
  const fed = feed().then(
    () => inflate.end(),
    (error: Error) => inflate.destroy(error),
  );
  yield* inflate as Bytes;
  await fed;
}

/** The signature, the checksum and the low 32 bits of the size. */
const descriptorLength = 12;

/** A stored file can contain the signature itself, so the size after it must match too. */
export async function* storedUntilDescriptor(reader: ByteReader): AsyncGenerator<Uint8Array> {
  for (let size = 0; ;) {
    const window = await reader.peek(64 * 1024);
    const complete = window.length - descriptorLength + 1;
    if (complete <= 0) throw truncated();
    let at = window.indexOf(descriptorSignature);
    while (at >= 0 && at < complete && window.readUInt32LE(at + 8) !== (size + at) % 2 ** 32)
      at = window.indexOf(descriptorSignature, at + 1);
    if (at >= 0 && at < complete) return yield await reader.read(at);
    size += complete;
    yield await reader.read(complete);
  }
}
