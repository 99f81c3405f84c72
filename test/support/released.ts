import { mkdir, readFile, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { releasedScripts } from '../../activities/node-scripts/released.ts';
import { mustRun, run } from '../../lab/host/run.ts';

/** The commit of the last release. */
export const released = 'a11d06fd';

const here = join(import.meta.dirname, '../..');

/** Returns the reason to skip upgrade tests, if the release commit is unavailable. */
export async function noRelease(): Promise<string | undefined> {
  const { code } = await run(['git', 'cat-file', '-e', released], { cwd: here });
  return code === 0
    ? undefined
    : `This checkout does not have commit ${released}. Run \`git fetch --unshallow\`.`;
}

/** Extracts the release's sources into a new directory that uses this checkout's packages. */
export async function checkOutRelease(directory: string): Promise<string> {
  await mkdir(directory);
  const archive = join(directory, 'release.tar');
  await mustRun(['git', 'archive', '--output', archive, released], { cwd: here });
  await mustRun(['tar', '-xf', archive, '-C', directory]);
  await symlink(join(here, 'node_modules'), join(directory, 'node_modules'));
  // The release's SDK had no export map. This one resolves the same module only without the extension.
  const seed = join(directory, 'workflows/temporal/seed.ts');
  await writeFile(seed, (await readFile(seed, 'utf8')).replace('global-attributes.js', 'global-attributes'));
  return directory;
}

export function releasedHashes(release: string): Record<string, string> {
  return Object.fromEntries(releasedScripts(release).map(({ name, sha256 }) => [name, sha256]));
}
