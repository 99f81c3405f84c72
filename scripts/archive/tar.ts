import { createReadStream, createWriteStream, readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { type Pack, pack } from 'tar-stream';

/** A file of the archive, which is either copied or generated. */
export type Entry = { path: string } & ({ from: string } | { text: string });

/** Fixed, so that the same sources give the same bytes. npm uses this date too. */
const COMMON = { uid: 0, gid: 0, mtime: new Date('1985-10-26T08:15:00Z') };
const CHUNK_BYTES = 1024 ** 2;

/** The files below `directory`, as entries below `path`. Leaves out its `node_modules`, which has other packages. */
export function filesIn(directory: string, path: string): Entry[] {
  const walk = (folder: string): Entry[] =>
    readdirSync(join(directory, folder), { withFileTypes: true }).flatMap((child) => {
      const name = join(folder, child.name);
      if (child.isDirectory()) return name === 'node_modules' ? [] : walk(name);
      return { path: join(path, name), from: join(directory, name) };
    });
  return walk('');
}

/**
 * Writes the entries below the directory `top`. Everything belongs to root and is readable by all users, whatever the
 * user and the umask of the build, because `cpr install` requires that.
 */
export async function writeTarGz(
  file: string,
  top: string,
  entries: readonly Entry[],
  signal?: AbortSignal,
): Promise<void> {
  const tar = pack();
  const files = new Map(entries.map((entry) => [join(top, entry.path), entry]));
  const names = new Set([...files.keys()].flatMap(withParents));
  const fill = async () => {
    for (const name of [...names].toSorted()) await add(tar, name, files.get(name));
    tar.finalize();
  };
  fill().catch((error: Error) => tar.destroy(error));
  const gzip = createGzip({ chunkSize: CHUNK_BYTES });
  await pipeline(tar, gzip, createWriteStream(file), signal ? { signal } : {});
}

function withParents(path: string): string[] {
  return path === '.' ? [] : [...withParents(dirname(path)), path];
}

/** Without an entry, adds a directory. */
async function add(tar: Pack, name: string, entry: Entry | undefined): Promise<void> {
  if (!entry) return void tar.entry({ ...COMMON, name: `${name}/`, type: 'directory', mode: 0o755 });
  if ('text' in entry) return void tar.entry({ ...COMMON, name, mode: 0o644 }, entry.text);
  const { size, mode } = statSync(entry.from);
  const content =
    size > CHUNK_BYTES
      ? createReadStream(entry.from, { highWaterMark: CHUNK_BYTES })
      : Readable.from(readFileSync(entry.from));
  await pipeline(content, tar.entry({ ...COMMON, name, size, mode: mode & 0o100 ? 0o755 : 0o644 }));
}
