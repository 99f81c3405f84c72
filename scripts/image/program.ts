import { cp, glob, mkdir, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { mustRun } from '../../lib/process.ts';

const root = join(import.meta.dirname, '../..');
/** Not needed at run time. */
const NOT_RUN = ['**/*.map', '**/*.d.ts', '**/*.d.mts', '**/*.d.cts', 'node-linux-*/{include,share}'];

/** Builds the npm package in `directory`, and returns its path. */
export async function packProject(directory: string, signal?: AbortSignal): Promise<string> {
  const pack = ['npm', 'pack', '--silent', '--pack-destination', directory];
  const { stdout } = await mustRun(pack, { cwd: root, signal });
  return join(directory, stdout.trim().split('\n').at(-1) ?? '');
}

/**
 * Installs the packed project into `into`, without development dependencies or install scripts. The lock file pins
 * every package to the tested version.
 */
export async function installProgram(into: string, packed: string, signal?: AbortSignal): Promise<void> {
  await mkdir(into, { recursive: true });
  await mustRun(['tar', '-xzf', packed, '-C', into, '--strip-components=1'], { signal });
  await cp(join(root, 'package-lock.json'), join(into, 'package-lock.json'));
  const quietly = ['--no-audit', '--no-fund', '--loglevel=error'];
  await mustRun(['npm', 'ci', '--omit=dev', '--ignore-scripts', ...quietly], { cwd: into, signal });
  await slim(join(into, 'node_modules'));
}

async function slim(modules: string): Promise<void> {
  const bridges = join(modules, '@temporalio/core-bridge/releases');
  const ours = `${process.arch === 'x64' ? 'x86_64' : 'aarch64'}-unknown-linux-gnu`;
  for (const platform of await readdir(bridges)) {
    if (platform !== ours) await rm(join(bridges, platform), { recursive: true });
  }
  for await (const file of glob(NOT_RUN, { cwd: modules }))
    await rm(join(modules, file), { recursive: true, force: true });
}
