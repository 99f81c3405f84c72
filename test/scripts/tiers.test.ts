import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { parse } from 'yaml';
import { run } from '../../lib/process.ts';
import { filesOf, root, suite } from '../../scripts/test/suite.ts';
import { type Tier, TIERS, tiersInShard } from '../../scripts/test/tiers.ts';

const read = (file: string) => readFileSync(join(root, file), 'utf8');
const filesIn = (tiers: readonly Tier[]) => tiers.flatMap(({ suites }) => filesOf(suites)).toSorted();
const names = TIERS.map(({ name }) => name);
const namedIn = (command: string) => names.filter((name) => command.split(' ').includes(name));

test('every test file is in a tier', () => {
  assert.deepEqual(new Set(filesIn(TIERS)), new Set(globSync('test/**/*.test.ts', { cwd: root })));
});

test('a pattern that matches no file is an error', () => {
  assert.throws(() => suite('docs', 'lab/renamed'), /No file matches test\/lab\/renamed/);
});

test('the shards together run everything once, for any number of shards', () => {
  for (const total of [1, 2, 7, 8, 500]) {
    const shards = Array.from({ length: total }, (_, at) => tiersInShard(TIERS, { index: at + 1, total }));
    assert.deepEqual(filesIn(shards.flat()), filesIn(TIERS));
    assert.equal(shards.flat().filter(({ name }) => name === 'check').length, 1);
    const sizes = shards.map((tiers) => filesIn(tiers.filter(({ name }) => name === 'lab')).length);
    assert.ok(Math.max(...sizes) - Math.min(...sizes) <= 1);
  }
});

test('an invalid or empty selection is a usage error', async () => {
  for (const selection of ['labs', 'lab --shard 0/2', 'lab --shard 3/2', 'smoke --shard 9/9']) {
    const argv = [process.execPath, 'scripts/test.ts', '--list', ...selection.split(' ')];
    const { code, stdout } = await run(argv, { cwd: root });
    assert.deepEqual([code, stdout], [2, ''], selection);
  }
});

test('GitHub runs the tiers of .ci/run for each change, and all shards of the others every night', () => {
  const byDefault = TIERS.filter(({ onRequest }) => !onRequest).map(({ name }) => name);
  const inCi = [...byDefault, ...namedIn(JSON.parse(read('package.json')).scripts['test:e2e'])];
  const jobs: { tiers: string }[] = parse(read('.github/workflows/ci.yaml')).jobs.test.strategy.matrix
    .include;
  const onChange = jobs.map(({ tiers }) => tiers).join(' ');
  assert.partialDeepStrictEqual(namedIn(onChange), inCi);

  const { lab, vm, cluster } = parse(read('.github/workflows/nightly.yaml')).jobs;
  const nightly = [lab, vm, cluster].map((job) => job.with.arguments).join(' ');
  assert.deepEqual(namedIn(`${onChange} ${nightly}`), names);
  const length = Number(lab.with.arguments.split('/').at(-1));
  assert.deepEqual(
    lab.strategy.matrix.shard,
    Array.from({ length }, (_, at) => at + 1),
  );
});
