import { createReadStream } from 'node:fs';
import { type FileHandle, lstat, open, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { stageFile } from '../../../lib/atomic-file.ts';
import { makeDirectory } from '../../../lib/files.ts';
import { type ObjectStore, type ObjectWriter, StorageError } from './object-store.ts';

const SYNC_BYTES = 32 * 1024 ** 2;

/** A directory on this host. It is created on first use, and only its owner can read it and its files. */
export function directoryStore(directory: string): ObjectStore {
  const pathOf = (name = '') => join(directory, name);
  const partOf = (name: string) => pathOf(`.${name}.part`);
  const fail = (error: unknown): never => {
    const { code, message } = error as NodeJS.ErrnoException;
    const kind =
      code === 'ENOENT' ? 'missing' : ['EACCES', 'EPERM', 'EROFS'].includes(code ?? '') ? 'denied' : 'other';
    throw new StorageError(`${directory}: ${message}`, kind);
  };

  async function list(prefix: string): Promise<Map<string, number>> {
    const sizes = new Map<string, number>();
    for (const name of (await readdir(directory).catch(unlessMissing)) ?? []) {
      const found = name.startsWith(prefix) ? await lstat(pathOf(name)).catch(unlessMissing) : undefined;
      if (found?.isFile()) sizes.set(name, found.size);
    }
    return sizes;
  }

  async function create(name: string): Promise<ObjectWriter> {
    await makeDirectory(directory);
    await rm(partOf(name), { force: true });
    const file = await stageFile(partOf(name), 0o600);
    const appender = createAppender(file.handle);
    const finish = async () => {
      await appender.finish();
      await file.commit(pathOf(name));
      await using parent = await open(directory, 'r');
      await parent.sync();
    };
    return {
      write: (...parts) => appender.append(parts).catch(fail),
      finish: () => finish().catch(fail),
      [Symbol.asyncDispose]: () => file[Symbol.asyncDispose](),
    };
  }

  return {
    pathOf,
    list: (prefix) => list(prefix).catch(fail),
    create: (name) => create(name).catch(fail),
    async *read(name) {
      try {
        yield* createReadStream(pathOf(name), { highWaterMark: 256 * 1024 });
      } catch (error) {
        fail(error);
      }
    },
    remove: (name) => rm(pathOf(name), { force: true }).catch(fail),
    removeUnfinished: (name) => rm(partOf(name), { force: true }).catch(fail),
    [Symbol.dispose]() {},
  };
}

/** Syncs in the background, so that the last sync has little left to write. */
function createAppender(handle: FileHandle) {
  let syncing = Promise.resolve();
  let unsynced = 0;
  return {
    async append(parts: Uint8Array[]): Promise<void> {
      const bytes = parts.reduce((sum, { length }) => sum + length, 0);
      const { bytesWritten } = await handle.writev(parts);
      // A short write has no error, but writing the rest does.
      if (bytesWritten < bytes) await handle.appendFile(Buffer.concat(parts).subarray(bytesWritten));
      unsynced += bytes;
      if (unsynced < SYNC_BYTES) return;
      unsynced = 0;
      await syncing;
      syncing = handle.datasync();
      // Linux reports a failed sync only once, so the next call must throw it.
      syncing.catch(() => {});
    },
    finish: () => syncing,
  };
}

function unlessMissing(error: NodeJS.ErrnoException): undefined {
  if (error.code === 'ENOENT') return undefined;
  throw error;
}
