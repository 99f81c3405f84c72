/** Minimal etcd files for `etcd-files.sh`. `test/lab/etcd-files.test.ts` covers real ones. */

function varint(number: number | bigint): number[] {
  const rest = BigInt(number);
  return rest < 128n ? [Number(rest)] : [Number(rest % 128n) + 128, ...varint(rest / 128n)];
}

function frame(type: number, data: number[]): Buffer {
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
  frame(2, [8, 0, 16, ...varint(term), 24, ...varint(index), ...data]);

export const committed = (index: number) => frame(3, [8, 1, 16, ...varint(2n ** 63n), 24, ...varint(index)]);

export function heartbeat(node: string, at: string): number[] {
  return [...Buffer.from(node), 16, 40, 34, 8, 8, ...varint(Date.parse(at) / 1000), 16, 1];
}

export function logOf(clusterId: string, ...records: Buffer[]): Buffer {
  const metadata = frame(1, [8, ...varint(0xffff_ffff_ffff_fffen), 16, ...varint(BigInt(`0x${clusterId}`))]);
  return Buffer.concat([metadata, ...records, Buffer.alloc(8192)]);
}

/** A bbolt file whose bucket `key` is one leaf page with the given key. */
export function databaseWithKey(key: Buffer): Buffer {
  const file = Buffer.alloc(4 * 4096);
  file.writeUInt32LE(0xed0c_daed, 16);
  file.writeUInt32LE(4096, 24);
  file.writeUInt32LE(2, 32);
  file.writeUInt32LE(4, 56);
  const leaf = (id: number, name: Buffer, value: number[]) => {
    const page = file.subarray(id * 4096);
    page.set([id, 0, 0, 0, 0, 0, 0, 0, 2, 0, 1]);
    page.set([16, 0, 0, 0, name.length, 0, 0, 0, value.length, 0, 0, 0, ...name, ...value], 20);
  };
  leaf(2, Buffer.from('key'), [3, ...Buffer.alloc(15)]);
  leaf(3, key, []);
  return file;
}
