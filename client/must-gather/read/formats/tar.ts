import { Readable } from 'node:stream';
import { extract } from 'tar-stream';
import { type Bytes, skipRest, truncated, withoutClosing } from './bytes.ts';
import type { ArchivedFile } from './format.ts';

const BLOCK = 512;
/** An archive ends with two empty blocks. */
const endMark = 2 * BLOCK;

/** Streams the files of a tar archive. Throws at damaged data, after the files before it. */
export async function* filesOfTar(bytes: Bytes): AsyncGenerator<ArchivedFile> {
  let failure: unknown;
  // Save an input error and end the stream normally, because the error would discard the files that are still
  // buffered.
  async function* untilFailure() {
    try {
      yield* checkEnd(bytes);
    } catch (error) {
      failure = error;
    }
  }
  const files = extract();
  const tar = Readable.from(untilFailure(), { objectMode: false });
  tar.pipe(files);
  try {
    for await (const file of files) {
      const { name, type, mtime, size } = file.header;
      const chunks = chunksOf(file as Bytes);
      // Links can point outside the archive, and no required file is a link.
      if (type === 'file')
        yield { name, changedMs: mtime.getTime(), size, content: () => withoutClosing(chunks) };
      await skipRest(chunks);
    }
  } catch (error) {
    failure ??= error;
  } finally {
    tar.destroy();
  }
  if (failure) throw failure as Error;
}

async function* chunksOf(file: Bytes): AsyncGenerator<Uint8Array> {
  yield* file;
}

/** Throws at the end if the archive is truncated between two files, which would otherwise go undetected. */
async function* checkEnd(tar: Bytes): AsyncGenerator<Uint8Array> {
  let end: Uint8Array = new Uint8Array();
  for await (const chunk of tar) {
    end = Buffer.concat([end, chunk.subarray(-endMark)]).subarray(-endMark);
    yield chunk;
  }
  if (end.length < BLOCK)
    throw new Error(end.length === 0 ? 'the file is empty' : 'not a tar or zip archive');
  if (end.some((byte) => byte !== 0)) throw truncated();
}
