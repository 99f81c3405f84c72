import { link } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { partPath, type StagedFile, stageFile } from '../../../lib/atomic-file.ts';
import { exists, makeDirectory } from '../../../lib/files.ts';
import { decryptFiles, download } from '../../../worker/storage/copies.ts';
import type { Context } from '../../context.ts';
import { failure } from '../../failure.ts';
import { printResult } from '../../terminal/output.ts';
import { chooseCopy, type CopyOptions, findCopies, readIdentities, whileReading } from './find-copies.ts';
import { describeCopy } from './render.ts';

export interface DecryptOptions extends CopyOptions {
  identity: string;
  out?: string;
  unpack?: string;
}

export async function decryptCopy(context: Context, cluster: string, options: DecryptOptions): Promise<void> {
  const { out, unpack } = options;
  const target = out ?? unpack;
  if (!target || (out !== undefined && unpack !== undefined))
    throw failure('BadUsage', { what: 'Pass either --out <file> or --unpack <directory>.' });
  const identities = await readIdentities(options.identity);
  using found = await findCopies(context, cluster, options);
  const copy = await chooseCopy(found, options.run, identities);
  const files = await whileReading(context, 'Decrypting', copy, (onProgress) =>
    writeNewFiles(unpack, async (append) => {
      for await (const { name, isSnapshot, bytes } of decryptFiles(copy, identities, onProgress))
        if (unpack !== undefined) await append(join(unpack, name), bytes);
        else if (isSnapshot) await append(target, bytes);
    }),
  );
  const text = () =>
    [
      `${target}: ${describeCopy(copy.record, context.io.now())}`,
      ...(unpack ? files.map((file) => `  ${basename(file)}`) : []),
    ].join('\n');
  await printResult(context, { data: { out: target, files, path: copy.path, ...copy.record }, text });
}

export async function fetchCopy(
  context: Context,
  cluster: string,
  options: CopyOptions & { out: string },
): Promise<void> {
  using found = await findCopies(context, cluster, options);
  const copy = await chooseCopy(found, options.run);
  const out = join(options.out, basename(copy.path));
  const files = await whileReading(context, 'Downloading', copy, (onProgress) =>
    writeNewFiles(options.out, async (append) => {
      await download(copy, (chunk, bytes) => append(out, chunk).then(() => onProgress(bytes)));
      await append(`${out}.json`, Buffer.from(`${JSON.stringify(copy.record, undefined, 2)}\n`));
    }),
  );
  const text = () => `${out}\n  ${describeCopy(copy.record, context.io.now())}`;
  await printResult(context, { data: { out, files, path: copy.path, ...copy.record }, text });
}

/**
 * Writes temporary files, and gives them their final names only if `work` succeeds. Only the owner can read
 * them, and no existing file is overwritten.
 */
async function writeNewFiles(
  directory: string | undefined,
  work: (append: (path: string, bytes: Uint8Array) => Promise<void>) => Promise<void>,
): Promise<string[]> {
  await using stack = new AsyncDisposableStack();
  const staged = new Map<string, StagedFile>();
  const start = async (path: string) => {
    if (await exists(path))
      throw failure('NotWritten', {
        what: `${path} already exists.`,
        next: 'Move it, or choose another path.',
      });
    const file = stack.use(await stageFile(partPath(path), 0o600).catch(notWritten));
    staged.set(path, file);
    return file;
  };
  if (directory !== undefined) await makeDirectory(directory).catch(notWritten);
  await work(async (path, bytes) => {
    const { handle } = staged.get(path) ?? (await start(path));
    await handle.appendFile(bytes).catch(notWritten);
  });
  for (const [path, file] of staged) {
    await file.handle.sync().catch(notWritten);
    // Unlike a rename, a link never overwrites. File systems such as FAT have no links.
    await link(file.path, path)
      .catch((error: NodeJS.ErrnoException) =>
        error.code === 'EEXIST' ? Promise.reject(error) : file.commit(path),
      )
      .catch(notWritten);
  }
  return [...staged.keys()];
}

function notWritten({ message }: Error): never {
  throw failure('NotWritten', { what: `Cannot write the file: ${message}` });
}
