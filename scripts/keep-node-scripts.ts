import { existsSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { gzipSync } from 'node:zlib';
import { archive, readRelease, type Release } from '../activities/shell/released.ts';
import { filesOf, scriptHashes, sources } from '../activities/shell/scripts.ts';
import { nodeScripts } from '../domain/run/node-scripts.ts';

/**
 * Archives the current node scripts as a release, because a run finishes or rolls back with the scripts that were
 * approved: `node scripts/keep-node-scripts.ts 0.5.0`.
 */
const [name = '', ...others] = process.argv.slice(2);
if (others.length > 0 || !/^\w[\w.-]*$/.test(name)) throw new Error('Name one release, such as 0.5.0.');

const hashes = scriptHashes();
const release: Release = { scripts: {}, files: {} };
for (const script of nodeScripts)
  release.scripts[script] = { sha256: hashes[script], files: filesOf(script).map((file) => basename(file)) };
for (const [file, text] of sources) release.files[basename(file)] = text;

const path = join(archive, `${name}.json.gz`);
if (!existsSync(path)) writeFileSync(path, gzipSync(JSON.stringify(release), { level: 9 }));
else if (!isDeepStrictEqual(readRelease(name), release))
  throw new Error(`${path} has different scripts, and a release never changes. Name a new release.`);
