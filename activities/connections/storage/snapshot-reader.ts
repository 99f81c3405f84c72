import { createHash } from 'node:crypto';
import { extract } from 'tar-stream';
import type { CopyKind } from '../../../domain/backups/record.ts';
import { writeTo } from './write-to.ts';

/** The two files in a backup have the names that OpenShift's `cluster-restore.sh` looks for. */
const snapshotName = /^snapshot_[\d_-]+\.db$/;
const resourcesName = /^static_kuberesources_[\d_-]+\.tar\.gz$/;
const TRAILER_BYTES = 32;

export interface SnapshotDigest {
  sha256: string;
  bytes: number;
  /** The last 32 bytes are the SHA-256 of the rest. */
  trailerMatches: boolean;
}

/** A part of one of the files in a copy. */
export interface FileChunk {
  name: string;
  isSnapshot: boolean;
  bytes: Uint8Array;
}

type FileSink = (chunk: FileChunk) => void;

/** Takes the plaintext of a copy. Both methods throw if a backup does not consist of exactly its two files. */
export interface SnapshotReader {
  write(plain: Uint8Array): Promise<void>;
  finish(): Promise<SnapshotDigest>;
}

export function createSnapshotReader(kind: CopyKind, sink?: FileSink): SnapshotReader {
  const digest = createDigest();
  const take: FileSink = (chunk) => {
    if (chunk.isSnapshot) digest.update(chunk.bytes);
    sink?.(chunk);
  };
  if (kind === 'snapshot')
    return {
      write: (bytes) => Promise.resolve(take({ name: 'snapshot.db', isSnapshot: true, bytes })),
      finish: () => Promise.resolve(digest.finish()),
    };
  const archive = extract();
  const unpacked = unpack(archive, take);
  // The next call reports the error.
  unpacked.catch(() => {});
  return {
    async write(plain) {
      if (!(await writeTo(archive, plain))) await unpacked;
    },
    async finish() {
      archive.end(null);
      await unpacked;
      return digest.finish();
    },
  };
}

async function unpack(archive: ReturnType<typeof extract>, take: FileSink): Promise<void> {
  const expected = [resourcesName, snapshotName];
  for await (const entry of archive) {
    const { name, type } = entry.header;
    if (type !== 'file' || !expected.shift()?.test(name))
      throw new Error('the archive has an unexpected file');
    const isSnapshot = snapshotName.test(name);
    // The library's types leave the chunks unknown.
    for await (const bytes of entry as AsyncIterable<Uint8Array>) take({ name, isSnapshot, bytes });
  }
  if (expected.length > 0) throw new Error('the archive has no snapshot');
}

/** One pass yields both the trailer's hash and the whole file's. */
function createDigest(): { update(chunk: Uint8Array): void; finish(): SnapshotDigest } {
  const hash = createHash('sha256');
  let last: Uint8Array = new Uint8Array();
  let bytes = 0;
  return {
    update(chunk) {
      bytes += chunk.length;
      if (chunk.length >= TRAILER_BYTES) hash.update(last);
      const rest = chunk.length >= TRAILER_BYTES ? chunk : Buffer.concat([last, chunk]);
      const cut = Math.max(0, rest.length - TRAILER_BYTES);
      hash.update(rest.subarray(0, cut));
      last = Buffer.from(rest.subarray(cut));
    },
    finish() {
      const trailerMatches = hash.copy().digest().equals(last);
      return { sha256: hash.update(last).digest('hex'), bytes, trailerMatches };
    },
  };
}
