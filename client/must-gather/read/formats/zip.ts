import { crc32, createInflateRaw } from 'node:zlib';
import { type ByteReader, type Bytes, chunkSize, skipRest, truncated, withoutClosing } from './bytes.ts';
import { counted, through } from './decompress.ts';
import { type ArchivedFile, UnsupportedFormat } from './format.ts';
import { oneFrame } from './frame.ts';

/** The signature, the checksum and the low 32 bits of the size. */
const descriptorLength = 12;

const STORED = 0;
const DEFLATED = 8;
const descriptorSignature = Buffer.from('504b0708', 'hex');

const fileSignature = '504b0304';
/** The central directory, or its end in an empty archive. */
const endSignatures = ['504b0102', '504b0506'];
const ZIP64_FIELD = 1;
const SEE_ZIP64 = 0xff_ff_ff_ff;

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

/** A stored file can contain the signature itself, so the size after it must match too. */
async function* storedUntilDescriptor(reader: ByteReader): AsyncGenerator<Uint8Array> {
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

/** A local file header, as defined in section 4.3.7 of PKWARE's APPNOTE.TXT. */
interface ZipHeader {
  name: string;
  changedMs: number;
  method: number;
  isEncrypted: boolean;
  /** The checksum and sizes follow the data, because the writer could not seek. */
  hasDescriptor: boolean;
  crc: number;
  compressedSize: number;
  size: number;
}

/** Undefined after the last file. */
async function readHeader(reader: ByteReader): Promise<ZipHeader | undefined> {
  const signature = (await reader.read(4)).toString('hex');
  if (endSignatures.includes(signature)) return undefined;
  if (signature !== fileSignature) throw new Error('the zip data is corrupt, so some files are missing');
  const fixed = await reader.read(26);
  const name = await reader.read(fixed.readUInt16LE(22));
  const extra = await reader.read(fixed.readUInt16LE(24));
  const flags = fixed.readUInt16LE(2);
  const hasDescriptor = (flags & 8) !== 0;
  const [size = 0, compressedSize = 0] = hasDescriptor ? [] : sizesIn(fixed, extra);
  return {
    // Some Windows programs write their own separator.
    name: name.toString('utf8').replaceAll('\\', '/'),
    changedMs: timeOf(fixed.readUInt16LE(8), fixed.readUInt16LE(6)),
    method: fixed.readUInt16LE(4),
    isEncrypted: (flags & 1) !== 0,
    hasDescriptor,
    crc: fixed.readUInt32LE(10),
    compressedSize,
    size,
  };
}

function sizesIn(fixed: Buffer, extra: Buffer): number[] {
  const sizes = [fixed.readUInt32LE(18), fixed.readUInt32LE(14)];
  if (!sizes.includes(SEE_ZIP64)) return sizes;
  for (let at = 0; at + 20 <= extra.length; at += 4 + extra.readUInt16LE(at + 2))
    if (extra.readUInt16LE(at) === ZIP64_FIELD)
      return [Number(extra.readBigUInt64LE(at + 4)), Number(extra.readBigUInt64LE(at + 12))];
  return sizes;
}

/**
 * An MS-DOS time has no time zone. UTC is accurate enough, because this is only the last fallback for the
 * collection time.
 */
function timeOf(day: number, clock: number): number {
  const [hours, minutes, seconds] = [clock >> 11, (clock >> 5) & 63, (clock & 31) * 2];
  return Date.UTC(1980 + (day >> 9), ((day >> 5) & 15) - 1, day & 31, hours, minutes, seconds);
}

/** Consumes a data descriptor, and returns its checksum. */
async function readDescriptor(reader: ByteReader): Promise<number> {
  if ((await reader.peek(4)).equals(descriptorSignature)) await reader.read(4);
  const crc = (await reader.read(12)).readUInt32LE(0);
  // Writers disagree on when the two sizes have 64 bits, so look at what follows.
  const next = (await reader.peek(4)).toString('hex');
  if (next.length === 8 && next !== fileSignature && !endSignatures.includes(next)) await reader.read(8);
  return crc;
}
