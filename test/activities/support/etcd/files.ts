/** Minimal etcd files for `etcd-files.sh`. `test/lab/no-operators/etcd-files.test.ts` covers real ones. */

function varint(number: number | bigint): number[] {
  const rest = BigInt(number);
  return rest < 128n ? [Number(rest)] : [Number(rest % 128n) + 128, ...varint(rest / 128n)];
}

export function frame(type: number, data: number[]): Buffer {
  const record = [8, type, 16, ...varint(0xdead_beef), 26, ...varint(data.length), ...data];
  const padding = (8 - (record.length % 8)) % 8;
  const bytes = Buffer.from([
    0,
    0,
    0,
    0,
    0,
    0,
    0,
    padding && 128 + padding,
    ...record,
    ...Buffer.alloc(padding),
  ]);
  bytes.writeUInt32LE(record.length);
  return bytes;
}

export const entry = (term: number, index: number, data: Iterable<number> = []) =>
  frame(2, [8, 0, 16, ...varint(term), 24, ...varint(index), 34, ...varint([...data].length), ...data]);

export const committed = (index: number) => frame(3, [8, 1, 16, ...varint(2n ** 63n), 24, ...varint(index)]);

export function heartbeat(node: string, at: string): number[] {
  return [...Buffer.from(node), 16, 40, 34, 8, 8, ...varint(Date.parse(at) / 1000), 16, 1];
}

export function logOf(clusterId: string, ...records: Buffer[]): Buffer {
  const metadata = frame(1, [8, ...varint(0xffff_ffff_ffff_fffen), 16, ...varint(BigInt(`0x${clusterId}`))]);
  return Buffer.concat([metadata, ...records, Buffer.alloc(8192)]);
}

type Bucket = [key: Buffer | string, value: Buffer | string][];

/** A bbolt file whose bucket `key` has the given key. Each bucket is one leaf page. */
export function databaseWithKey(
  key: Buffer,
  {
    buckets = {},
    bigEndian = false,
    format = 2,
  }: { buckets?: Record<string, Bucket>; bigEndian?: boolean; format?: number } = {},
): Buffer {
  const all = Object.entries({ key: [[key, '']] as Bucket, ...buckets });
  const file = Buffer.alloc((3 + all.length) * 4096);
  const number = (value: number, size: number) => {
    const bytes = Buffer.from(value.toString(16).padStart(2 * size, '0'), 'hex');
    return bigEndian ? bytes : Buffer.from(bytes.toReversed());
  };
  const leaf = (id: number, entries: Bucket) => {
    const page = file.subarray(id * 4096);
    page.set([...number(id, 8), ...number(2, 2), ...number(entries.length, 2)]);
    for (const [index, [name, value]] of entries.entries()) {
      const [element, at] = [16 + 16 * index, 256 * (index + 1)];
      page.set(
        [...number(at - element, 4), ...number(name.length, 4), ...number(value.length, 4)],
        element + 4,
      );
      page.set([...Buffer.from(name), ...Buffer.from(value)], at);
    }
  };
  file.set([...number(0xed0c_daed, 4), ...number(format, 4), ...number(4096, 4)], 16);
  file.set(number(2, 8), 32);
  file.set(number(3 + all.length, 8), 56);
  leaf(
    2,
    all.map(([name], index) => [name, Buffer.concat([number(3 + index, 8), Buffer.alloc(8)])]),
  );
  for (const [index, [, entries]] of all.entries()) leaf(3 + index, entries);
  return file;
}

/** The key under which etcd stores this revision. */
export const revisionKey = (revision: number) =>
  Buffer.from(`${revision.toString(16).padStart(16, '0')}5f${'00'.repeat(8)}`, 'hex');
