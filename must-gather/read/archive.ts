import { stat } from 'node:fs/promises';
import { Readable } from 'node:stream';
import { extract } from 'tar-stream';
import { createFileReader, type Entry, type ReadHooks, untilDamaged } from './entry.ts';
import { inflated } from './gzip.ts';

const BLOCK = 512;
/** An archive ends with two empty blocks. */
const endMark = 2 * BLOCK;

/** Streams the files of a tar archive, optionally gzipped, without extracting anything to disk. */
export async function* entriesOfArchive(path: string, watch: ReadHooks): AsyncGenerator<Entry> {
  const read = createFileReader(watch, (await stat(path)).size);
  const files = extract();
  const tar = Readable.from(untilDamaged(checkTarEnd(inflated(read(path))), 'archive', watch));
  tar.pipe(files);
  try {
    for await (const file of files) {
      watch.signal.throwIfAborted();
      const { name, type, mtime } = file.header;
      // Links can point outside the archive, and no required file is a link.
      if (type === 'file') {
        const content = () => untilDamaged(file as AsyncIterable<Uint8Array>, name, watch);
        yield { path: name, changedMs: mtime.getTime(), content };
      }
      file.resume();
    }
  } catch (error) {
    watch.signal.throwIfAborted();
    watch.damaged(`archive: ${(error as Error).message}`);
  } finally {
    tar.destroy();
  }
  watch.signal.throwIfAborted();
}

/** Throws at the end if the archive is truncated between two files, which would otherwise go undetected. */
async function* checkTarEnd(tar: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let end: Uint8Array = new Uint8Array();
  for await (const chunk of tar) {
    end = Buffer.concat([end, chunk.subarray(-endMark)]).subarray(-endMark);
    yield chunk;
  }
  if (end.length < BLOCK) throw new Error(end.length === 0 ? 'the file is empty' : 'not a tar archive');
  if (end.some((byte) => byte !== 0)) throw new Error('the file is truncated, so some files are missing');
}
