import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { mustRun } from '../../lib/process.ts';
import { during, type TaskOptions } from '../../lib/progress.ts';

export const root = join(import.meta.dirname, '../..');

/** The parts of a package.json that the build reads. */
export interface Manifest {
  name: string;
  version: string;
  description: string;
  license: string;
  author?: string | { name: string };
  type?: string;
  bin?: object;
  exports?: object;
}

export async function manifest(directory = root): Promise<Manifest> {
  return JSON.parse(await readFile(join(directory, 'package.json'), 'utf8')) as Manifest;
}

/** Builds the npm package in `directory`, and returns its path. */
export async function packProject(directory: string, { progress, signal }: TaskOptions): Promise<string> {
  const pack = () =>
    mustRun(['npm', 'pack', '--loglevel=error', '--pack-destination', directory], { cwd: root, signal });
  const { stdout } = await during(progress, 'Building the package', pack, { usually: '30 s' });
  return join(directory, stdout.trim().split('\n').at(-1) ?? '');
}
