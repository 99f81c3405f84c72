import { buffer } from 'node:stream/consumers';
import { extract, pack } from 'tar-stream';

/** Files and directories by absolute path. They include private keys, so they exist only in memory. */
export type Files = Map<string, { content?: Buffer; mode: number; uid: number; gid: number }>;

/** Throws on a link or a path that leaves the root, which cpr never archives. */
export async function unpackFiles(tar: Buffer): Promise<Files> {
  const files: Files = new Map();
  const archive = extract();
  archive.end(tar);
  for await (const entry of archive) {
    const { name, type, mode, uid, gid } = entry.header;
    if ((type !== 'file' && type !== 'directory') || /^\/|(^|\/)\.\.(\/|$)|\n/.test(name))
      throw new Error(`the archive has an unexpected entry: ${name}`);
    // The library's types leave the chunks unknown.
    const content = await buffer(entry as AsyncIterable<Uint8Array>);
    files.set(`/${name.replace(/\/$/, '')}`, { mode, uid, gid, ...(type === 'file' && { content }) });
  }
  return files;
}

export function packFiles(files: Files): Promise<Buffer> {
  const archive = pack();
  for (const [path, { content, ...header }] of files) {
    const name = path.slice(1);
    if (content) archive.entry({ ...header, name }, content);
    else archive.entry({ ...header, name: `${name}/`, type: 'directory' });
  }
  archive.finalize();
  return buffer(archive as AsyncIterable<Uint8Array>);
}

export function textOf(files: Files, path: string): string {
  const content = files.get(path)?.content;
  if (!content) throw new Error(`${path} is missing`);
  return content.toString('utf8');
}
