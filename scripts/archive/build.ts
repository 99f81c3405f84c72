import { mkdir, mkdtempDisposable, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { hashFile } from '../../lib/files.ts';
import { mustRun } from '../../lib/process.ts';
import { during, type TaskOptions } from '../../lib/progress.ts';
import { loadableFiles, productionDependencies } from './dependencies.ts';
import { thirdPartyLicenses } from './licenses.ts';
import {
  nodeFor,
  type Platform,
  platforms,
  temporalFor,
  type TemporalOrigin,
  thisPlatform,
} from './programs.ts';
import { type Manifest, manifest, packProject } from './project.ts';
import { type Entry, filesIn, writeTarGz } from './tar.ts';

export interface ArchiveOptions extends TaskOptions {
  /** The directory that the archive and its checksum are written to. */
  into: string;
  /** Default: that of this machine. Every machine can build every platform, because nothing native is compiled. */
  platform?: Platform | undefined;
  /** The npm package of this checkout. Default: it is built. */
  packed?: string;
  temporalFrom?: TemporalOrigin | undefined;
}

export interface Archive {
  file: string;
  /** The directory that it contains: "cpr-0.5.0-linux-x64". */
  name: string;
  bytes: number;
}

/** Builds the archive: the npm package with its dependencies, Node, the Temporal CLI, and their licenses. */
export async function buildArchive(options: ArchiveOptions): Promise<Archive> {
  const { into, platform = thisPlatform(), progress, signal } = options;
  // These are the most likely to fail, so they precede the slow steps.
  const dependencies = await productionDependencies();
  const temporal = await temporalFor(platform, options.temporalFrom, options);
  const node = await nodeFor(platform, options);

  await mkdir(into, { recursive: true });
  await using work = await mkdtempDisposable(join(into, '.archive-'));
  const project = join(work.path, 'project');
  await unpackArchive(options.packed ?? (await packProject(work.path, options)), project, signal);
  const packageJson = await manifest(project);
  const entries: Entry[] = [
    ...filesIn(project, '').filter(({ path }) => path !== 'package.json'),
    { path: 'package.json', text: finishedManifest(packageJson) },
    ...loadableFiles(dependencies, platforms[platform].bridge),
    // Not in bin/, where they would hide the user's own programs if that directory is on the PATH.
    { path: 'libexec/node', from: join(node, 'bin/node') },
    { path: 'libexec/temporal', from: temporal },
    { path: 'THIRD-PARTY-LICENSES.txt', text: await thirdPartyLicenses(node, dependencies) },
  ];

  const name = `cpr-${packageJson.version}-${platform}`;
  const [unfinished, file] = [join(work.path, 'archive'), join(into, `${name}.tar.gz`)];
  const write = () => writeTarGz(unfinished, name, entries, signal);
  await during(progress, `Writing ${name}.tar.gz`, write, { usually: '20 s' });
  const { hex, bytes } = await hashFile(unfinished);
  await rename(unfinished, file);
  await writeFile(`${file}.sha256`, `${hex}  ${name}.tar.gz\n`);
  return { file, name, bytes };
}

/** Puts the contents of the file's only top directory into `directory`. */
export async function unpackArchive(file: string, directory: string, signal?: AbortSignal): Promise<void> {
  await mkdir(directory, { recursive: true });
  await mustRun(['tar', '-xzf', file, '-C', directory, '--strip-components=1'], { signal });
}

/** A team can link to the archive from its node_modules. npm must then find nothing to install or to build. */
function finishedManifest({ name, version, description, license, type, bin, exports }: Manifest): string {
  return `${JSON.stringify({ name, version, description, license, type, bin, exports }, null, 2)}\n`;
}
