import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { platformNames } from '../../../domain/platform/platform.ts';

const root = join(import.meta.dirname, '../../..');
const shared = '{activities,client,domain,lib,sdk,worker,workflows}/**/*.ts';
/** Detection, the default of stored data, and the commands that choose which lab to build. */
const exempt = /^(domain\/platform\/(detect|index)\.ts|lib\/lab-variants\.ts|client\/commands\/(demo|lab)\/)/;

const names = platformNames.join('|');
const literal = `'(${names}|oc|kubectl)'`;
const branch = new RegExp(
  [
    `([!=]==|\\bcase)\\s+${literal}`,
    `${literal}(\\s+[!=]==|\\]\\.includes)`,
    `\\b(is(${names})|hasOperators)\\b`,
  ].join('|'),
  'i',
);

test('the pattern finds a comparison of the name, or of something that stands for it', () => {
  for (const code of [
    "pins.platformName === 'kubeadm'",
    "platformOf(on).title !==\n  'OpenShift'",
    "cli === 'oc'",
    "case 'openshift':",
    "['kubeadm'].includes(name)",
    'isOpenShift ? 1 : 2',
  ])
    assert.match(code, branch);
});

test('shared code does not branch on the platform', () => {
  const files = globSync(shared, { cwd: root }).filter((file) => !exempt.test(file));
  assert.ok(files.length > 100);
  const branching = files.filter((file) => branch.test(readFileSync(join(root, file), 'utf8')));
  assert.deepEqual(branching, [], `Use Platform or a perPlatform() table in ${branching.join(', ')}`);
});
