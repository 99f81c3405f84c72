import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { silentProgress } from '../../lib/progress.ts';
import { nodeTest, retryOnce } from '../../scripts/test/node-test.ts';
import { emptyResult, summarize } from '../../scripts/test/result.ts';

const context = { progress: silentProgress(), signal: new AbortController().signal };

function runFile(t: TestContext, code: string, timeoutMinutes = 2) {
  const directory = mkdtempSync(join(tmpdir(), 'cpr-node-test-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const file = join(directory, 'sample.test.mjs');
  writeFileSync(file, `import { before, describe, it } from 'node:test';\n${code}`);
  // Otherwise the child would report to this test run.
  const env = { NODE_TEST_CONTEXT: undefined };
  return nodeTest({ files: [file], flags: [], timeoutMinutes, env, print: () => {} }, context);
}

describe('the test runner', () => {
  it('counts skipped suites, and a failed test only once', async (t) => {
    const result = await runFile(
      t,
      `describe('skipped', { skip: 'no data' }, () => it('hidden'));
      describe('mixed', () => {
        it('passes', () => {});
        it('fails', () => { throw new Error(); });
        it('later', { todo: true }, () => {});
      });`,
    );
    assert.equal(summarize(result), '1 passed, 1 failed, 0 flaky, 2 skipped');
    assert.deepEqual([result.skipped, result.failed[0]?.name], [['no data', 'later'], 'fails']);
  });

  for (const [what, code] of Object.entries({
    'a failed hook': `describe('suite', () => { before(() => { throw new Error(); }); it('test', () => {}); });`,
    'a crash outside the tests': 'process.exit(3);',
  }))
    it(`reports ${what} as a failure`, async (t) => assert.notDeepEqual((await runFile(t, code)).failed, []));

  it('stops a file that hangs outside its tests', (t) =>
    assert.rejects(
      runFile(t, 'setInterval(() => {}, 1000);\nawait new Promise(() => {});', 0.02),
      /No test output for 0\.024 minutes .*: a file hangs outside its tests/,
    ));

  it('counts a test that passes on the retry as flaky, and one that fails twice as failed', async () => {
    const failing = { ...emptyResult(), passed: 2, failed: [{ name: 'a', file: 'a.test.ts' }] };
    const retried = async (...results: (typeof failing)[]) =>
      summarize(await retryOnce(async () => results.shift()!, context));
    assert.equal(
      await retried(failing, { ...emptyResult(), passed: 3 }),
      '2 passed, 0 failed, 1 flaky, 0 skipped',
    );
    assert.equal(await retried(failing, failing), '2 passed, 1 failed, 0 flaky, 0 skipped');
  });
});
