import type { ByteReader } from './bytes.ts';

/** A local file header, as defined in section 4.3.7 of PKWARE's APPNOTE.TXT. */
export interface ZipHeader {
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

export const STORED = 0;
export const DEFLATED = 8;
export const descriptorSignature = Buffer.from('504b0708', 'hex');

const fileSignature = '504b0304';
/** The central directory, or its end in an empty archive. */
const endSignatures = ['504b0102', '504b0506'];
const ZIP64_FIELD = 1;
const SEE_ZIP64 = 0xff_ff_ff_ff;

/** Undefined after the last file. */
export async function readHeader(reader: ByteReader): Promise<ZipHeader | undefined> {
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

/** MS-DOS time has no time zone. UTC is close enough for the last fallback of the collection time. */
function timeOf(day: number, clock: number): number {
  const [hours, minutes, seconds] = [clock >> 11, (clock >> 5) & 63, (clock & 31) * 2];
  return Date.UTC(1980 + (day >> 9), ((day >> 5) & 15) - 1, day & 31, hours, minutes, seconds);
}

/** Consumes a data descriptor, and returns its checksum. */
export async function readDescriptor(reader: ByteReader): Promise<number> {
  if ((await reader.peek(4)).equals(descriptorSignature)) await reader.read(4);
  const crc = (await reader.read(12)).readUInt32LE(0);
  // Writers disagree on when the two sizes have 64 bits, so look at what follows.
  const next = (await reader.peek(4)).toString('hex');
  if (next.length === 8 && next !== fileSignature && !endSignatures.includes(next)) await reader.read(8);
  return crc;
}
