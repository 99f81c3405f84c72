import { mkdir, readdir } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import { mustRun, run, type RunResult } from '../../../lib/process.ts';

export const root = join(import.meta.dirname, '../../..');

/** PATH without the checkout's node_modules/.bin, which `npm run` adds. */
export const machinePath = (process.env['PATH'] ?? '')
  .split(delimiter)
  .filter((folder) => !folder.includes('node_modules'))
  .join(delimiter);

/** Packs a directory or Git URL, and returns the path of the tarball. */
export async function packed(what: string, into: string): Promise<string> {
  await mustRun(['npm', 'pack', '--loglevel=error', what], { cwd: into, env: { PATH: machinePath } });
  const file = (await readdir(into)).find((name) => name.endsWith('.tgz'));
  return join(into, file ?? 'nothing packed');
}

export interface Installed {
  folder: string;
  cpr: (args: readonly string[], env?: NodeJS.ProcessEnv) => Promise<RunResult>;
}

/** Installs globally under a test prefix, from an empty directory, like a user without a checkout. */
export async function installed(what: string, prefix: string): Promise<Installed> {
  const options = ['--prefer-offline', '--no-audit', '--no-fund', '--loglevel=error', `--prefix=${prefix}`];
  await mkdir(prefix, { recursive: true });
  await mustRun(['npm', 'install', '-g', ...options, what], { cwd: prefix, env: { PATH: machinePath } });
  return {
    folder: join(prefix, 'lib/node_modules/control-plane-recovery'),
    cpr: (args, env) =>
      run([join(prefix, 'bin/cpr'), ...args], { cwd: prefix, env: { PATH: machinePath, ...env } }),
  };
}
