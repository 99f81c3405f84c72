import { mkdir, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { pack } from 'tar-stream';
import { stringify } from 'yaml';
import { type GatheredObservation, observationFile } from '../gathered-observation.ts';
import { etcdFiles } from './etcd-info.ts';
import { objectFiles } from './objects.ts';
import { namespacedFiles } from './pods.ts';

/** Owner-only: the output contains no secrets, but it lists every address. */
const modes = { file: 0o600, directory: 0o700 };

const archiveExtension = /\.(tar|tar\.gz|tgz)$/;

type TextFile = [path: string, text: string];

/**
 * Converts an observation to must-gather files: the standard files that other tools read, as far as the data allows,
 * and the observation itself, from which `cpr diagnose` reproduces the same findings.
 */
export function filesOf(gathered: GatheredObservation): TextFile[] {
  const at = gathered.observation.at.replace('T', ' ').replace('Z', ' +0000 UTC');
  return [
    [observationFile, `${JSON.stringify(gathered, null, 2)}\n`],
    ['timestamp', `${at}\n${at}\n`],
    ...[...objectFiles(gathered), ...namespacedFiles(gathered)].map(([path, object]): TextFile => [
      path,
      `---\n${stringify(object, { indentSeq: false, sortMapEntries: true })}`,
    ]),
    ...etcdFiles(gathered),
  ];
}

/** Writes a directory, or an archive if the path has an archive extension. Throws `EEXIST` if the path exists. */
export async function writeMustGather(gathered: GatheredObservation, path: string): Promise<void> {
  const files = filesOf(gathered);
  await (archiveExtension.test(path)
    ? writeArchive(files, path, gathered.observation.at)
    : writeDirectory(files, path));
}

async function writeDirectory(files: TextFile[], path: string): Promise<void> {
  await mkdir(path, { mode: modes.directory });
  for (const [name, text] of files) {
    const file = join(path, name);
    await mkdir(dirname(file), { recursive: true, mode: modes.directory });
    await writeFile(file, text, { flag: 'wx', mode: modes.file });
  }
}

async function writeArchive(files: TextFile[], path: string, at: string): Promise<void> {
  const archive = pack();
  const folder = basename(path).replace(archiveExtension, '');
  for (const [name, text] of files)
    archive.entry({ name: `${folder}/${name}`, mode: modes.file, mtime: new Date(at) }, text);
  archive.finalize();
  // An observation is a few megabytes at most, so buffering is safe.
  const tar = await buffer(archive);
  await writeFile(path, path.endsWith('.tar') ? tar : gzipSync(tar), { flag: 'wx', mode: modes.file });
}
