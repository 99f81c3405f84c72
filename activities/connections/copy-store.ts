import { lstat, open, readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import {
  copyName,
  type CopyRecord,
  copyRecordIn,
  nameMatchesRecord,
} from '../../domain/runbooks/etcd-recovery/snapshots/copies.ts';
import { partPath, replaceFile, stageFile } from '../../lib/atomic-file.ts';
import { hashFile, makeDirectory } from '../../lib/files.ts';

/** Encrypted copies of etcd snapshots, in a directory on the worker's host. */

export interface StoredCopy {
  path: string;
  record: CopyRecord;
}

/** Each copy has its record in a file next to it. */
function recordPath(path: string): string {
  return `${path}.json`;
}

/** The copies of one cluster, newest first. Files without a valid record are skipped. */
export async function listCopies(directory: string, cluster: string): Promise<StoredCopy[]> {
  const names = await readdir(directory).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return [];
    throw error;
  });
  const own = names.filter((name) => name.startsWith(`etcd_${cluster}_`) && name.endsWith('.age'));
  const found = await Promise.all(own.map((name) => readCopy(directory, name)));
  return found
    .filter((one) => one !== undefined)
    .filter(({ record }) => record.cluster === cluster)
    .toSorted((a, b) => Date.parse(b.record.time) - Date.parse(a.record.time));
}

async function readCopy(directory: string, name: string): Promise<StoredCopy | undefined> {
  const path = join(directory, name);
  try {
    if (!(await lstat(path)).isFile() || !(await lstat(recordPath(path))).isFile()) return undefined;
    const record = copyRecordIn(await readFile(recordPath(path), 'utf8'));
    return record && nameMatchesRecord(name, record) ? { path, record } : undefined;
  } catch {
    return undefined;
  }
}

export interface CopyFile {
  write(bytes: Uint8Array): Promise<void>;
  /** Syncs the copy to disk, writes its record and renames it into place. Returns the final path. */
  finish(record: CopyRecord): Promise<string>;
  /** Removes the partial file. */
  discard(): Promise<void>;
}

/** Starts a new copy, readable only by its owner. */
export async function newCopy(
  directory: string,
  key: Pick<CopyRecord, 'cluster' | 'run' | 'time'>,
): Promise<CopyFile> {
  await makeDirectory(directory);
  await removeUnfinished(directory, key);
  const path = join(directory, copyName(key));
  const prefix = join(directory, partPrefix(key));
  const file = await stageFile(partPath(prefix), 0o600);
  return {
    write: (bytes) => file.handle.appendFile(bytes),
    async finish(record) {
      // The record must never describe data that is not on disk.
      await file.handle.sync();
      const text = `${JSON.stringify(record, undefined, 2)}\n`;
      await replaceFile(recordPath(path), text, { mode: 0o600, temporary: partPath(prefix) });
      await file.commit(path);
      await using parent = await open(directory, 'r');
      await parent.sync();
      return path;
    },
    discard: async () => await file[Symbol.asyncDispose](),
  };
}

export async function removeCopy({ path }: StoredCopy): Promise<void> {
  await rm(path, { force: true });
  await rm(recordPath(path), { force: true });
}

/** The SHA-256 and length of a file. */
export async function digestOf(path: string): Promise<{ sha256: string; bytes: number }> {
  const { hex, bytes } = await hashFile(path);
  return { sha256: hex, bytes };
}

/** The leading dot hides unfinished copies from `listCopies`. */
function partPrefix({ cluster, run }: Pick<CopyRecord, 'cluster' | 'run'>): string {
  return `.etcd_${cluster}_${run}`;
}

/** Removes partial files left by a killed attempt of this run. */
async function removeUnfinished(directory: string, key: Pick<CopyRecord, 'cluster' | 'run'>): Promise<void> {
  const names = await readdir(directory);
  const old = names.filter((name) => name.startsWith(`${partPrefix(key)}.`) && name.endsWith('.part'));
  await Promise.all(old.map((name) => rm(join(directory, name), { force: true })));
}
