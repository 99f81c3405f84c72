import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import {
  archive,
  currentVersions,
  releasedScripts,
  superseded,
  versionOf,
} from '../activities/node-scripts/released.ts';
import { filesOf, readScript, scriptHashes } from '../activities/node-scripts/scripts.ts';
import { nodeScripts } from '../domain/run/node-scripts.ts';

/**
 * A run finishes or rolls back with the node scripts that were approved, so every release stays available.
 *
 *     node scripts/keep-node-scripts.ts 0.5.0   record the current scripts as a release
 *     node scripts/keep-node-scripts.ts         after editing a script: archive its released version from Git
 */
const scripts = dirname(archive);
const [release, ...others] = process.argv.slice(2);
if (others.length > 0 || !/^\w[\w.-]*$/.test(release ?? 'none'))
  throw new Error('Name one release, such as 0.5.0.');
if (release !== undefined) writeManifest(join(archive, `${release}.txt`));

const current = currentVersions();
const released = new Set(releasedScripts().flatMap(({ versions }) => versions));
const needed = released.difference(current);
const stored = new Set(readdirSync(superseded));
for (const version of stored.difference(needed)) rmSync(join(superseded, version));
for (const version of needed.difference(stored)) {
  writeFileSync(join(superseded, version), findInGit(version));
  console.log(`Archived ${version}`);
}

function writeManifest(path: string): void {
  const hashes = scriptHashes();
  const lines = nodeScripts.map((name) => {
    const versions = filesOf(name).map((file) => versionOf(file, readScript(file)));
    return `${hashes[name]} ${versions.join(' ')}\n`;
  });
  if (existsSync(path) && readFileSync(path, 'utf8') !== lines.join(''))
    throw new Error(`${path} lists different scripts, and a release never changes. Name a new release.`);
  writeFileSync(path, lines.join(''));
}

function findInGit(version: string): string {
  const file = version.replace(/\.\w+\.sh$/, '.sh');
  const changes = git('log', '--format=', '--raw', '--no-abbrev', '--no-renames', '--', `:(glob)**/${file}`);
  for (const [, blob] of changes.matchAll(/ (\w+) [AM]\t/g)) {
    const text = git('cat-file', 'blob', blob!);
    if (versionOf(file, text) === version) return text;
  }
  throw new Error(`${version} is not in the Git history. In a shallow clone, run git fetch --unshallow.`);
}

function git(...args: string[]): string {
  return execFileSync('git', args, { cwd: scripts, encoding: 'utf8' });
}
