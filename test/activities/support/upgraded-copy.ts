import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { filesOf } from '../../../activities/shell/scripts.ts';
import { nodeScripts } from '../../../domain/run/node-scripts.ts';

const project = join(import.meta.dirname, '../../..');
const copied = ['activities', 'domain', 'lib', 'worker', 'workflows', 'scripts/keep-node-scripts.ts'];

/**
 * Builds a next release in which every node script has changed and the current ones are archived. The new
 * scripts of plans fail immediately, so a run only works if the archived ones are sent.
 */
export function makeUpgradedCopy(): string {
  const directory = mkdtempSync(join(tmpdir(), 'cpr-upgraded-'));
  for (const path of [...copied, 'package.json', 'package-lock.json']) {
    cpSync(join(project, path), join(directory, path), { recursive: true });
  }
  symlinkSync(join(project, 'node_modules'), join(directory, 'node_modules'));
  execFileSync(process.execPath, [join(directory, 'scripts/keep-node-scripts.ts'), 'present']);
  for (const name of nodeScripts) {
    const file = join(directory, 'activities', filesOf(name).at(-1)!);
    const isOutsidePlans = /^(observe|read|hash|stream|lock)-/.test(name);
    const first = isOutsidePlans ? '# The next release.' : 'cpr::fail "this text was not approved"';
    writeFileSync(file, `${first}\n${readFileSync(file, 'utf8')}`);
  }
  return directory;
}
