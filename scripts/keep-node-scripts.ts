import { copyFileSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { releasedCodes } from '../activities/node-scripts/released.ts';
import { codeOf, filesOf, nodeScripts, scriptHashes } from '../activities/node-scripts/scripts.ts';

/**
 * `node scripts/keep-node-scripts.ts 0.2.0`, when that release is made: a run that is approved with its node scripts is
 * finished, or undone, with them, whatever later releases change.
 */
const [release = '', ...others] = process.argv.slice(2);
if (!/^\w[\w.-]*$/.test(release) || others.length > 0) throw new Error('Name the release, such as 0.2.0.');

const root = join(import.meta.dirname, '..');
const scripts = join(root, 'activities/node-scripts');
const folder = join(scripts, 'released', release);
const hashes = join(root, 'test/activities/node-scripts/released');

if (nodeScripts.every((name) => releasedCodes(name).includes(codeOf(name)))) {
  console.log('Every node script is kept already.');
} else if (existsSync(folder)) {
  throw new Error(`${folder} has other scripts, and what is kept never changes. Name another release.`);
} else {
  mkdirSync(join(folder, 'lib'), { recursive: true });
  for (const file of new Set(nodeScripts.flatMap(filesOf)))
    copyFileSync(join(scripts, file), join(folder, file));
  writeFileSync(
    join(folder, 'parts.txt'),
    nodeScripts.map((name) => `${filesOf(name).join(' ')}\n`).join(''),
  );
  mkdirSync(hashes, { recursive: true });
  writeFileSync(join(hashes, `${release}.json`), `${JSON.stringify(scriptHashes(), undefined, 2)}\n`);
  console.log(`The node scripts of ${release} are in ${folder}.`);
}
