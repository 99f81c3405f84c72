import { type ByteReader, truncated } from './bytes.ts';
import { descriptorSignature } from './zip-header.ts';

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
