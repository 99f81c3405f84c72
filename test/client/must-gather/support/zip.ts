import { crc32, deflateRawSync } from 'node:zlib';
import type { Files } from './archives.ts';

export interface ZipOptions {
  /** 0 stores, 8 deflates. */
  method?: number;
  /** Writes the sizes after the data, as programs do that cannot seek. */
  descriptor?: boolean;
  zip64?: boolean;
  encrypted?: boolean;
}

/** The files of a zip archive, and the start of its central directory, where the reader stops. */
export function zipOf(files: Files, options: ZipOptions = {}): Buffer {
  const parts = files.flatMap(([name, text]) => fileIn(Buffer.from(name), Buffer.from(text), options));
  return Buffer.concat([...parts, Buffer.from('504b0102', 'hex')]);
}

function fileIn(name: Buffer, content: Buffer, { method = 8, descriptor, zip64, encrypted }: ZipOptions) {
  const data = method === 0 ? content : deflateRawSync(content);
  const [crc, width] = [number(crc32(content), 4), zip64 ? 8 : 4];
  const sizes = [number(data.length, width), number(content.length, width)];
  const extra = Buffer.concat(
    zip64 && !descriptor ? [number(1, 2), number(16, 2), ...sizes.toReversed()] : [],
  );
  const declared = zip64 ? [crc, Buffer.alloc(8, 0xff)] : [crc, ...sizes];
  return [
    Buffer.from('504b03041400', 'hex'),
    number((descriptor ? 8 : 0) + (encrypted ? 1 : 0), 2),
    number(method, 2),
    Buffer.alloc(4),
    ...(descriptor ? [Buffer.alloc(12)] : declared),
    number(name.length, 2),
    number(extra.length, 2),
    name,
    extra,
    data,
    ...(descriptor ? [Buffer.from('504b0708', 'hex'), crc, ...sizes] : []),
  ];
}

function number(value: number, bytes: number): Buffer {
  const buffer = Buffer.alloc(8);
  buffer.writeBigUInt64LE(BigInt(value));
  return buffer.subarray(0, bytes);
}
