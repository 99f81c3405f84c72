import { mkdir, rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { cacheDirectory } from '../files.ts';
import { mustRun } from '../process.ts';
import { keyOf } from './cache.ts';
import { download, type DownloadOptions, type PinnedFile } from './download.ts';

/**
 * Downloads a tar archive and extracts `members`, which share one directory, into `out`. The archive stays in the
 * cache until it is extracted, so that an interrupted download can resume.
 */
export async function unpackDownload(
  file: PinnedFile,
  members: readonly string[],
  out: string,
  options: DownloadOptions,
): Promise<void> {
  const { step, signal, env } = options;
  // Another version's archive may have the same name.
  const archive = join(cacheDirectory(env), 'downloads', `${keyOf(file.digest)}-${basename(file.url)}`);
  await download(file, archive, options);
  step.update('unpacking');
  await unpack(archive, members, out, signal);
  await rm(archive);
}

/** Extracts `members`, which share one directory, into `out`. */
export async function unpack(
  archive: string,
  members: readonly string[],
  out: string,
  signal?: AbortSignal,
): Promise<void> {
  await mkdir(out, { recursive: true });
  const depth = (members[0] ?? '').split('/').length - 1;
  // As root, tar would restore the owner IDs from the machine that created the archive.
  const flags = ['--no-same-owner', `--strip-components=${depth}`];
  await mustRun(['tar', '-xzf', archive, '-C', out, ...flags, ...members], { signal });
}
