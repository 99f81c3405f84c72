import { crc32, createInflateRaw } from 'node:zlib';
import { type ByteReader, type Bytes, chunkSize, skipRest, truncated, withoutClosing } from './bytes.ts';
import { counted, through } from './decompress.ts';
import { type ArchivedFile, UnsupportedFormat } from './format.ts';
import { oneFrame } from './frame.ts';
import { DEFLATED, readDescriptor, readHeader, STORED, type ZipHeader } from './zip-header.ts';
import { storedUntilDescriptor } from './zip-stored.ts';

/**
 * Streams the files of a zip archive from their local headers. Zip libraries start from the directory at the end of the
 * file, which a truncated archive lacks and an archive inside another cannot seek to.
 */
export async function* filesOfZip(
  reader: ByteReader,
  count: (bytes: number) => void,
): AsyncGenerator<ArchivedFile> {
  for (let header = await readHeader(reader); header; header = await readHeader(reader)) {
    const { name, changedMs, size, isEncrypted, hasDescriptor } = header;
    if (isEncrypted) throw new UnsupportedFormat('encrypted zip archives are not supported', '7z x');
    // Without a size, the end of a file is found only by decompressing it.
    const chunks = hasDescriptor ? ofUnknownSize(reader, header, count) : take(reader, header.compressedSize);
    const content = hasDescriptor
      ? () => withoutClosing(chunks)
      : ofKnownSize(withoutClosing(chunks), header, count);
    if (!name.endsWith('/')) yield { name, changedMs, size, content };
    await skipRest(chunks);
  }
}

function ofKnownSize(stored: Bytes, { method, crc }: ZipHeader, count: (bytes: number) => void): () => Bytes {
  return () => {
    requireSupported(method);
    const bytes =
      method === STORED ? stored : counted(through(createInflateRaw({ chunkSize }), stored), count);
    return verified(bytes, () => Promise.resolve(crc));
  };
}

function ofUnknownSize(reader: ByteReader, { method }: ZipHeader, count: (bytes: number) => void) {
  requireSupported(method);
  const bytes =
    method === STORED
      ? storedUntilDescriptor(reader)
      : counted(oneFrame(reader, createInflateRaw({ chunkSize })), count);
  return verified(bytes, () => readDescriptor(reader));
}

function requireSupported(method: number): void {
  if (method !== STORED && method !== DEFLATED)
    throw new UnsupportedFormat(`zip compression method ${method} is not supported`, '7z x');
}

async function* verified(bytes: Bytes, expected: () => Promise<number>): AsyncGenerator<Uint8Array> {
  let crc = 0;
  for await (const chunk of bytes) {
    crc = crc32(chunk, crc);
    yield chunk;
  }
  if (crc !== (await expected())) throw new Error('the checksum does not match');
}

async function* take(reader: ByteReader, length: number): AsyncGenerator<Uint8Array> {
  for (let left = length; left > 0;) {
    const chunk = await reader.readSome(left);
    if (chunk.length === 0) throw truncated();
    left -= chunk.length;
    yield chunk;
  }
}
