import { createZstdDecompress } from 'node:zlib';
import { ByteReader, type Bytes, chunkSize } from './bytes.ts';
import { UnsupportedFormat } from './format.ts';
import { oneFrame } from './frame.ts';

/** Node's decoder stops after one frame, and parallel compressors write many. */
export async function* fromZstd(bytes: Bytes): AsyncGenerator<Uint8Array> {
  const reader = new ByteReader(bytes);
  try {
    while ((await reader.peek(1)).length > 0) yield* oneFrame(reader, createZstdDecompress({ chunkSize }));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ZSTD_error_frameParameter_windowTooLarge') throw error;
    throw new UnsupportedFormat('zstd windows over 128 MiB are not supported', "tar -I 'zstd --long=31' -xf");
  }
}
