import { statSync } from 'node:fs';
import { opendir, stat } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { createFileReader, type Entry, type ReadHooks, reportFailure } from './entry.ts';
import { fileRoleOf } from './file-roles.ts';
import { ByteReader } from './formats/bytes.ts';
import { decompressed } from './formats/decompress.ts';
import { type ArchivedFile, formatOf, magicLength, UnsupportedFormat } from './formats/format.ts';
import { filesOfTar } from './formats/tar.ts';
import { filesOfZip } from './formats/zip.ts';
import type { Usage } from './usage.ts';

/** One pass over a must-gather. */
interface Pass {
  hooks: ReadHooks;
  usage: Usage;
  /** How many archives may be open at once. */
  maxDepth: number;
}

/** Streams the files of a directory or an archive, and of the archives inside it. Nothing is extracted to disk. */
export async function* entriesOf(path: string, pass: Pass): AsyncGenerator<Entry> {
  const { hooks } = pass;
  const stats = await stat(path);
  if (stats.isDirectory()) yield* entriesAmong(filesOfDirectory(path, hooks), '', 0, pass);
  else {
    const read = createFileReader(hooks, stats.size);
    yield* entriesOfArchive(() => read(path), '', 1, pass);
  }
  hooks.signal.throwIfAborted();
}

async function* entriesAmong(
  files: AsyncIterable<ArchivedFile>,
  archive: string,
  depth: number,
  pass: Pass,
): AsyncGenerator<Entry> {
  for await (const { name, changedMs, size, content } of files) {
    pass.hooks.signal.throwIfAborted();
    pass.usage.addFile(size);
    const path = archive === '' ? name : `${archive}/${name}`;
    if (depth < pass.maxDepth && fileRoleOf(path) === undefined)
      yield* entriesOfArchive(content, path, depth + 1, pass);
    else
      yield {
        path,
        changedMs,
        content: () => untilDamaged(content, path, pass),
        ...(archive && { archive }),
      };
  }
}

/** Yields nothing if an inner file is not an archive. `path` is empty for the outermost one. */
async function* entriesOfArchive(
  content: ArchivedFile['content'],
  path: string,
  depth: number,
  pass: Pass,
): AsyncGenerator<Entry> {
  let bytes: AsyncGenerator<Uint8Array> | undefined;
  try {
    bytes = decompressed(content(), pass.usage.addBytes);
    const reader = new ByteReader(bytes);
    const start = await reader.peek(magicLength);
    const format = formatOf(start);
    if (format === '7z' || format === 'rar')
      throw new UnsupportedFormat(
        `${format} archives are not supported`,
        format === 'rar' ? 'unrar x' : '7z x',
      );
    // The oldest tar format has no magic bytes, so the outermost file is tried as one regardless.
    if (format !== 'zip' && format !== 'tar' && path !== '') return;
    // A tar reader skips empty blocks, so it would read a disk image or a failed download to its end.
    if (start.length > 0 && start.every((byte) => byte === 0))
      throw new Error('the file starts with zeros instead of an archive header');
    pass.usage.enterArchive(depth, path);
    const files = format === 'zip' ? filesOfZip(reader, pass.usage.addBytes) : filesOfTar(reader.rest());
    yield* entriesAmong(files, path, depth, pass);
  } catch (error) {
    reportFailure(path, error, pass.hooks);
  } finally {
    await bytes?.return(undefined);
  }
}

async function* untilDamaged(content: ArchivedFile['content'], path: string, { hooks, usage }: Pass) {
  try {
    yield* decompressed(content(), usage.addBytes);
  } catch (error) {
    reportFailure(path, error, hooks);
  }
}

/** Lists files recursively. Links are not followed, because an extracted archive may link outside its directory. */
async function* filesOfDirectory(root: string, watch: ReadHooks): AsyncGenerator<ArchivedFile> {
  const read = createFileReader(watch, 0);
  // Report a size of 0 so that the size limit does not apply: skipping a large file in a directory costs
  // nothing.
  for await (const file of filesBelow(root, watch))
    yield { name: relative(root, file), changedMs: changedMsOf(file), size: 0, content: () => read(file) };
}

/** Synchronous, which is several times faster for many small files. */
function changedMsOf(file: string): number {
  try {
    return statSync(file).mtimeMs;
  } catch {
    // A file that was just deleted is reported only if its content is needed.
    return 0;
  }
}

async function* filesBelow(directory: string, watch: ReadHooks): AsyncGenerator<string> {
  const below: string[] = [];
  try {
    for await (const entry of await opendir(directory)) {
      const path = join(directory, entry.name);
      if (entry.isDirectory()) below.push(path);
      else if (entry.isFile()) yield path;
    }
  } catch (error) {
    watch.damaged(`${directory}: ${(error as Error).message}`);
  }
  for (const path of below) yield* filesBelow(path, watch);
}
