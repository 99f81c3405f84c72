import { randomBytes } from 'node:crypto';
import { renameSync, type Stats, type WriteFileOptions, writeFileSync } from 'node:fs';
import { type FileHandle, open, rename, rm } from 'node:fs/promises';

/** A temporary file. Disposing of it closes it, and removes it unless it was committed. */
export interface StagedFile extends AsyncDisposable {
  path: string;
  handle: FileHandle;
  /** Syncs the file to disk and renames it to `target`. A symbolic link at `target` is replaced, not followed. */
  commit(target: string): Promise<void>;
}

/** Creates a temporary file. Throws EEXIST if `path` exists, even as a symbolic link. */
export async function stageFile(path: string, mode: number): Promise<StagedFile> {
  const handle = await open(path, 'wx', mode);
  let ownsPath = true;
  return {
    path,
    handle,
    async commit(target) {
      await handle.sync();
      await handle.close();
      await rename(path, target);
      // Another process may now create its own file at `path`.
      ownsPath = false;
    },
    async [Symbol.asyncDispose]() {
      await handle.close().catch(() => {});
      if (ownsPath) await rm(path, { force: true });
      ownsPath = false;
    },
  };
}

/** Returns a unique name for a temporary file. */
export function partPath(prefix: string): string {
  return `${prefix}.${randomBytes(6).toString('hex')}.part`;
}

/** Replaces a file atomically. `temporary` must be on the same file system. */
export async function replaceFile(
  path: string,
  content: string,
  { mode = 0o666, temporary = partPath(path) } = {},
): Promise<void> {
  await using file = await stageFile(temporary, mode);
  await file.handle.writeFile(content);
  await file.commit(path);
}

/** For disposable state with a single writer: atomic for readers, but not synced to disk. */
export function replaceFileSync(
  path: string,
  content: string | Uint8Array,
  options?: WriteFileOptions,
): void {
  writeFileSync(`${path}.new`, content, options);
  renameSync(`${path}.new`, path);
}

/** Gives a file the owner and group of the file that it replaces. Throws if this user may not do so. */
export async function copyOwner(handle: FileHandle, { uid, gid }: Stats): Promise<void> {
  const own = await handle.stat();
  if (own.uid !== uid || own.gid !== gid) await handle.chown(uid, gid);
}
