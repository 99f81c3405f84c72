/**
 * Checks the headers of etcd's files, which `observe-etcd.sh` sends in hexadecimal. Undefined means no fault was found.
 */

const magic = 0xed0c_daed;

/** A bbolt file starts with a 16-byte page header, followed by the meta page, which ends with its FNV-1a checksum. */
const metaAt = 16;
const checksumAt = 72;
const metaEnds = 80;

/** The database can be opened from either of its two meta pages. One may be invalid because it was read mid-write. */
export function databaseFault(pages: string, directory: string): string | undefined {
  if (pages === 'missing') return `there is no database in ${directory}/member/snap`;
  const isIntact = pages.trim().split(' ').some(isMetaPage);
  return isIntact ? undefined : `neither meta page of ${directory}/member/snap/db is valid`;
}

function isMetaPage(hexadecimal: string): boolean {
  const page = Buffer.from(hexadecimal, 'hex');
  if (page.length < metaEnds) return false;
  const checksum = fnv1a(page.subarray(metaAt, checksumAt));
  // bbolt uses the byte order of the machine, which is big-endian on IBM Z.
  return page.readUInt32BE(metaAt) === magic
    ? page.readBigUInt64BE(checksumAt) === checksum
    : page.readUInt32LE(metaAt) === magic && page.readBigUInt64LE(checksumAt) === checksum;
}

function fnv1a(bytes: Uint8Array): bigint {
  let hash = 0xcbf2_9ce4_8422_2325n;
  for (const byte of bytes) hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100_0000_01b3n);
  return hash;
}

/** Each WAL file starts with a checksum record: an 8-byte length, then type 4. */
export function walFault(bytes: string, directory: string): string | undefined {
  if (bytes === 'missing') return `there is no file in ${directory}`;
  const header = Buffer.from(bytes, 'hex');
  const isRecord = header.length >= 10 && header[8] === 0x08 && header[9] === 0x04;
  return isRecord ? undefined : `the newest file in ${directory} does not start with a valid record`;
}
