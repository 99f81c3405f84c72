import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';

const read = (name: string): Buffer => gunzipSync(readFileSync(new URL(name, import.meta.url)));

/**
 * The files of a real etcd 3.6.5 member, with encrypted objects, Leases of master-1, a removed member, a compaction and
 * a restart. Most of the zeros at the end of each file are cut off.
 */
export const etcdFiles = { database: read('member.db.gz'), wal: read('member.wal.gz') };
