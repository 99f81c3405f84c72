import { pipeline, Readable, type Transform } from 'node:stream';
import { constants, createGunzip } from 'node:zlib';
import { ByteReader, type Bytes, chunkSize } from './bytes.ts';
import { type Format, formatOf, magicLength } from './format.ts';
import { throughProgram } from './program.ts';
import { fromXz } from './xz.ts';
import { fromZstd } from './zstd.ts';

/** Some web servers compress a compressed download again. */
const maxLayers = 2;

const decompressors: Partial<Record<Format, (bytes: Bytes) => Bytes>> = {
  // The flush mode returns as much of a truncated file as possible.
  gzip: (bytes) => through(createGunzip({ chunkSize, finishFlush: constants.Z_SYNC_FLUSH }), bytes),
  zstd: fromZstd,
  xz: fromXz,
  bzip2: (bytes) => throughProgram('bzip2', bytes),
};

/** Decompresses gzip, xz, zstd and bzip2, and passes other data through. `count` receives what was decompressed. */
export async function* decompressed(
  bytes: Bytes,
  count: (bytes: number) => void,
  layers = maxLayers,
): AsyncGenerator<Uint8Array> {
  const chunks = bytes[Symbol.asyncIterator]();
  try {
    const reader = new ByteReader({ [Symbol.asyncIterator]: () => chunks });
    const format = formatOf(await reader.peek(magicLength));
    const decompress = layers > 0 && format && decompressors[format];
    yield* decompress
      ? decompressed(counted(decompress(reader.rest()), count), count, layers - 1)
      : reader.rest();
  } finally {
    await chunks.return?.();
  }
}

export async function* counted(bytes: Bytes, count: (bytes: number) => void): AsyncGenerator<Uint8Array> {
  for await (const chunk of bytes) {
    count(chunk.length);
    yield chunk;
  }
}

export function through(transform: Transform, bytes: Bytes): Bytes {
  // Errors surface through `transform`.
  return pipeline(Readable.from(bytes, { objectMode: false }), transform, () => {});
}
