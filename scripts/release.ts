import { mkdir, mkdtempDisposable, readdir, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { messageOf } from '../domain/text.ts';
import { mustRun } from '../lib/process.ts';
import { terminalProgress } from '../lib/progress.ts';
import { buildArchive } from './archive/build.ts';
import { platformNames, thisPlatform } from './archive/programs.ts';
import { manifest, packProject } from './archive/project.ts';
import { CHART, helm } from './chart/helm.ts';
import { buildWorkerImage } from './image/build.ts';
import { abortOnInterrupt } from './interrupt.ts';

const usage = `Usage: node scripts/release.ts TAG

Builds the archive for each platform, the npm package, the image and the Helm
chart in out/release, with their checksums. Requires x86-64 Linux, root,
micromamba and access to Temporal's releases. Publishes nothing.`;

const OUT = join(import.meta.dirname, '../out/release');
const { name, version } = await manifest();

process.exitCode = await main(process.argv.slice(2).join(' '));

async function main(argument: string): Promise<number> {
  if (argument === '--help') {
    console.log(usage);
    return 0;
  }
  if (argument !== `v${version}`) {
    console.error(`Expected the tag v${version}, which matches package.json.\n\n${usage}`);
    return 2;
  }
  const signal = abortOnInterrupt();
  try {
    await build(signal);
    console.log([`\n${OUT}:`, ...(await readdir(OUT))].join('\n  '));
    return 0;
  } catch (error) {
    console.error(signal.aborted ? 'Interrupted; no release was written.' : messageOf(error));
    return signal.aborted ? 130 : 1;
  }
}

async function build(signal: AbortSignal): Promise<void> {
  const progress = terminalProgress();
  await mkdir(dirname(OUT), { recursive: true });
  await using work = await mkdtempDisposable(`${OUT}.`);
  const into = join(work.path, 'files');
  await helm(['package', CHART, '--version', version, '--app-version', version, '--destination', into], {
    signal,
  });
  // Helm and npm choose the same file name.
  await rename(join(into, `${name}-${version}.tgz`), join(into, `${name}-chart-${version}.tgz`));
  const packed = await packProject(into, { progress, signal });
  for (const platform of platformNames) {
    const { file } = await buildArchive({ into, packed, platform, temporalFrom: 'github', progress, signal });
    if (platform === thisPlatform()) await buildWorkerImage({ into, program: file, progress, signal });
  }
  const files = (await readdir(into)).filter((file) => !file.endsWith('.sha256'));
  const { stdout } = await mustRun(['sha256sum', ...files], { cwd: into, signal });
  await writeFile(join(into, 'SHA256SUMS'), stdout);
  await rm(OUT, { recursive: true, force: true });
  await rename(into, OUT);
}
