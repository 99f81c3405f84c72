import { mkdir, readFile, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { readRelease } from '../../activities/shell/released.ts';
import { mustRun, run } from '../../lib/process.ts';

/** The commits that the upgrade tests start from, oldest first, by the name of their node scripts and histories. */
const commits = { a11d06fd: 'a11d06fd', '0.3.0': '73ac30e7', '0.4.0': 'ee89aab7' };

type Release = keyof typeof commits;
export const releases = Object.keys(commits) as Release[];
export const lastRelease = releases.at(-1)!;

const here = join(import.meta.dirname, '../..');

/** Returns the reason to skip upgrade tests, if the release commit is unavailable. */
export async function noRelease(release: Release): Promise<string | undefined> {
  const { code } = await run(['git', 'cat-file', '-e', commits[release]], { cwd: here });
  return code === 0
    ? undefined
    : `This checkout does not have commit ${commits[release]}. Run \`git fetch --unshallow\`.`;
}

/** Extracts the release's sources into a new directory that uses this checkout's packages. */
export async function checkOutRelease(release: Release, directory: string): Promise<string> {
  await mkdir(directory);
  const archive = join(directory, 'release.tar');
  await mustRun(['git', 'archive', '--output', archive, commits[release]], { cwd: here });
  await mustRun(['tar', '-xf', archive, '-C', directory]);
  await symlink(join(here, 'node_modules'), join(directory, 'node_modules'));
  // The SDK of a11d06fd had no export map. This one resolves the same module only without the extension.
  const seed = join(directory, 'workflows/temporal/seed.ts');
  await writeFile(seed, (await readFile(seed, 'utf8')).replace('global-attributes.js', 'global-attributes'));
  return directory;
}

export async function releasedFile(release: Release, path: string): Promise<string> {
  return (await mustRun(['git', 'show', `${commits[release]}:${path}`], { cwd: here })).stdout;
}

export function releasedHashes(release: string): Record<string, string> {
  return Object.fromEntries(
    Object.entries(readRelease(release).scripts).map(([name, { sha256 }]) => [name, sha256]),
  );
}

/** The workflow types that no release has yet. */
export const unreleasedTypes = new Set(['StaticPodRevision']);
