import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { globSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { silentProgress } from '../../lib/progress.ts';
import { openCheckpoint } from '../../scripts/test/checkpoint.ts';
import { runLabFiles } from '../../scripts/test/lab-files.ts';
import { emptyResult, failure, summarize } from '../../scripts/test/result.ts';

const progress = silentProgress();
const passed = { ...emptyResult(), passed: 1 };
const open = (root: string, selection = {}) => openCheckpoint(root, selection, progress);
const suites = [{ files: ['a', 'b'] }, { files: ['c', 'd'] }];

function checkout(t: TestContext): string {
  const root = mkdtempSync(join(tmpdir(), 'cpr-checkpoint-'));
  t.after(() => rmSync(root, { recursive: true }));
  writeFileSync(join(root, '.gitignore'), '/out/\n');
  writeFileSync(join(root, 'source.ts'), 'first');
  execFileSync('git', ['init', '--quiet'], { cwd: root });
  execFileSync('git', ['add', '.'], { cwd: root });
  return root;
}

/** Starts with a lab that a killed run left behind. Every file leaves its lab running, and passes unless `attempts` says otherwise. */
async function runIn(root: string, attempts: Record<string, ('fail' | 'hang' | 'interrupt')[]> = {}) {
  const events: string[] = [];
  const controller = new AbortController();
  let isUp = true;
  const down = async () => {
    if (isUp) events.push('down');
    isUp = false;
  };
  async function test(file: string) {
    events.push(file);
    isUp = true;
    const attempt = attempts[file]?.shift();
    if (attempt === 'fail') return failure('a test', file);
    if (attempt === 'interrupt') controller.abort();
    if (attempt) throw new Error(attempt);
    return passed;
  }
  const context = {
    progress,
    signal: controller.signal,
    checkpoint: await open(root),
  };
  const result = await runLabFiles(suites, { down, test }, context);
  return [events.join(' '), summarize(result).replace(', 0 skipped', '')];
}

describe('lab test files', () => {
  it('share a lab only within a suite', async (t) => {
    assert.deepEqual(await runIn(checkout(t)), ['down a b down c d down', '4 passed, 0 failed, 0 flaky']);
  });

  for (const how of ['fail', 'hang'] as const)
    it(`get a new lab after one of them ${how}s, and only that one runs again`, async (t) => {
      const root = checkout(t);
      assert.deepEqual(await runIn(root, { a: [how, how] }), [
        'down a down a down b down c d down',
        '3 passed, 1 failed, 0 flaky',
      ]);
      assert.deepEqual(await runIn(root), ['down a down', '4 passed, 0 failed, 0 flaky']);
    });

  it('report a failure whose retry is interrupted', async (t) => {
    assert.deepEqual(await runIn(checkout(t), { b: ['fail', 'interrupt'] }), [
      'down a b down b down',
      '1 passed, 1 failed, 0 flaky',
    ]);
  });

  it('resume at the interrupted file, and still report an earlier flaky test', async (t) => {
    const root = checkout(t);
    assert.deepEqual(await runIn(root, { a: ['fail'], c: ['interrupt'] }), [
      'down a down a b down c down',
      '1 passed, 0 failed, 1 flaky',
    ]);
    assert.deepEqual(await runIn(root), ['down c d down', '3 passed, 0 failed, 1 flaky']);
  });
});

describe('a checkpoint', () => {
  const changes: Record<string, (root: string) => unknown> = {
    'a file is edited': (root) => writeFileSync(join(root, 'source.ts'), 'other'),
    'a file is added': (root) => writeFileSync(join(root, 'new.ts'), ''),
    'a file is deleted': (root) => rmSync(join(root, 'source.ts')),
    'it is truncated': (root) => writeFileSync(globSync(join(root, 'out/*/*'))[0]!, '{"sour'),
    'it is cleared': async (root) => (await open(root)).clear(),
    'Git cannot list the sources': (root) => rmSync(join(root, '.git'), { recursive: true }),
  };
  for (const [what, change] of Object.entries(changes))
    it(`is not used after ${what}`, async (t) => {
      const root = checkout(t);
      await (await open(root)).save('a', passed);
      assert.deepEqual((await open(root)).get('a'), passed);
      await change(root);
      assert.equal((await open(root)).get('a'), undefined);
    });

  it('belongs to one selection of tests', async (t) => {
    const root = checkout(t);
    await (await open(root, { shard: 1 })).save('a', passed);
    const other = await open(root, { shard: 2 });
    assert.equal(other.get('a'), undefined);
    await other.clear();
    assert.deepEqual((await open(root, { shard: 1 })).get('a'), passed);
  });

  it('ignores a result from sources that were edited during the run', async (t) => {
    const root = checkout(t);
    const checkpoint = await open(root);
    writeFileSync(join(root, 'source.ts'), 'other');
    await checkpoint.save('a', passed);
    writeFileSync(join(root, 'source.ts'), 'first');
    assert.equal((await open(root)).get('a'), undefined);
  });
});
