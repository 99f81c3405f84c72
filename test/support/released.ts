import { mkdir, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { releasedScripts } from '../../activities/node-scripts/released.ts';
import { mustRun, run } from '../../lab/host/run.ts';

/** The commit of the last release. */
export const released = 'a11d06fd';

const here = join(import.meta.dirname, '../..');

/** Why there is no release to upgrade from. */
export async function noRelease(): Promise<string | undefined> {
  const { code } = await run(['git', 'cat-file', '-e', released], { cwd: here });
  return code === 0
    ? undefined
    : `This checkout has no commit ${released}: \`git fetch --unshallow\` brings it.`;
}

/** The sources of the release in a new directory, with this checkout's packages. */
export async function checkOutRelease(directory: string): Promise<string> {
  await mkdir(directory);
  const archive = join(directory, 'release.tar');
  await mustRun(['git', 'archive', '--output', archive, released], { cwd: here });
  await mustRun(['tar', '-xf', archive, '-C', directory]);
  await symlink(join(here, 'node_modules'), join(directory, 'node_modules'));
  return directory;
}

export function releasedHashes(release: string): Record<string, string> {
  return Object.fromEntries(releasedScripts(release).map(({ name, sha256 }) => [name, sha256]));
}
