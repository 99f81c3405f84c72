import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fillRegions, fromPlainText, table } from '../../scripts/docs/markdown.ts';
import { stalePages } from '../../scripts/docs/pages.ts';
import { stepsTable } from '../../scripts/docs/steps.ts';

test('the generated tables of the manual match the code', async () => {
  const stale = (await stalePages()).map(({ path }) => path);
  assert.deepEqual(stale, [], `Run \`npm run docs\` to update ${stale.join(', ')}.`);
});

const region = (name: string, text = '') => `<!-- generated: ${name} -->\n${text}<!-- end generated -->\n`;
const regions = { a: () => '$& A', b: () => 'B' };

test('only the content of regions is replaced', () => {
  assert.equal(
    fillRegions(`${region('a', 'old\n')}Prose\n${region('b')}`, regions),
    `${region('a', '$& A\n')}Prose\n${region('b', 'B\n')}`,
  );
});

test('a missing, unknown, repeated or unclosed region is an error', () => {
  const both = region('a') + region('b');
  assert.throws(() => fillRegions(region('a'), regions), /add .*generated: b/);
  assert.throws(() => fillRegions(both + region('c'), regions), /remove .*generated: c/);
  assert.throws(() => fillRegions(both + region('a'), regions), /remove .*generated: a/);
  const unclosed = `<!-- generated: a -->\nProse\n${region('b')}`;
  assert.throws(() => fillRegions(unclosed, regions), /add .*generated: a/);
});

test('text from the code cannot break a table', () => {
  assert.equal(fromPlainText('(./<a>-<b>.gz) or `cpr <c>`'), '(`./<a>-<b>.gz`) or `cpr <c>`');
  assert.throws(() => table(['Option'], [['a|b']]), /a\|b/);
});

test('a table of steps follows the code, and keeps the explanations', () => {
  const header = '| Step | Action |\n|---|---|\n';
  const written = `${header}| Old (\`b\`) | Checks |\n| Stop a node (\`a\`) | |\n`;
  const steps = [
    { id: 'a', title: () => 'Stop master-0' },
    { id: 'b', title: 'New' },
  ];
  assert.equal(stepsTable(steps, written), `${header}| Stop a node (\`a\`) | |\n| New (\`b\`) | Checks |`);
  assert.throws(() => stepsTable(steps.with(0, { id: 'c', title: 'C' }), written), /add .*`c`.*remove .*`a`/);
});
