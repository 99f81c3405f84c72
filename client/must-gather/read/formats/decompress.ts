import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { pipeline, Readable, type Transform } from 'node:stream';
import { constants, createGunzip, createZstdDecompress } from 'node:zlib';
import { ByteReader, type Bytes, chunkSize } from './bytes.ts';
import { type Format, formatOf, magicLength, UnsupportedFormat } from './format.ts';
import { oneFrame } from './frame.ts';

/** The library decodes one stream at a time, so using it for an xz file inside an xz file would deadlock. */
let isLibraryBusy = false;
/** The one integrity check that the library lacks. */
const SHA256 = 0x0a;

async function* fromXz(bytes: Bytes): AsyncGenerator<Uint8Array> {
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

/** Node's decoder stops after one frame, and parallel compressors write many. */
async function* fromZstd(bytes: Bytes): AsyncGenerator<Uint8Array> {
  const reader = new ByteReader(bytes);
  try {
    while ((await reader.peek(1)).length > 0) yield* oneFrame(reader, createZstdDecompress({ chunkSize }));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ZSTD_error_frameParameter_windowTooLarge') throw error;
    throw new UnsupportedFormat('zstd windows over 128 MiB are not supported', "tar -I 'zstd --long=31' -xf");
  }
}

/** Decompresses with a program of the system, through pipes. */
async function* throughProgram(program: 'bzip2' | 'xz', bytes: Bytes): AsyncGenerator<Uint8Array> {
  const child = spawn(program, ['-dc'], { stdio: ['pipe', 'pipe', 'ignore'] });
  try {
    await once(child, 'spawn');
  } catch {
    throw new UnsupportedFormat(`it needs the program ${program}, which must be installed first`, 'tar -xf');
  }
  const exitCode = new Promise((resolve) => child.once('close', resolve));
  // If the input fails, the program sees a truncated file.
  pipeline(Readable.from(bytes, { objectMode: false }), child.stdin, () => {});
  try {
    yield* child.stdout as Bytes;
    if ((await exitCode) !== 0) throw new Error(`the ${program} data is truncated or corrupt`);
  } finally {
    child.kill();
  }
}
