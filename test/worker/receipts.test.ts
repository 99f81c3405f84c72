import assert from 'node:assert/strict';
import { mkdtempDisposable, readdir, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { openReceipts } from '../../worker/approvals/receipts.ts';

const receipt = {
  id: '../nonce',
  plan: { cluster: 'lab' },
  run: 'run',
  signers: [],
  verifiedAt: '',
} as never;

test('receipts outlive the worker, and a spent or damaged one permits nothing but still counts as used', async () => {
  await using directory = await mkdtempDisposable(join(tmpdir(), 'cpr-test-'));
  const first = await openReceipts(directory.path, assert.fail);
  await first.save(receipt);
  const second = await openReceipts(directory.path, assert.fail);
  assert.deepEqual([second.since, await second.list()], [first.since, [receipt]]);

  const [file] = await readdir(join(directory.path, 'open'));
  await writeFile(join(directory.path, 'open', file!), '{"id":');
  assert.deepEqual([await second.list(), await second.has('../nonce')], [[], true]);
  await second.spend(receipt);
  assert.deepEqual(
    [await first.list(), await first.has('../nonce'), await first.has('other')],
    [[], true, false],
  );
});

test('without a writable directory, the worker warns and keeps its receipts in memory', async () => {
  const warnings: string[] = [];
  const receipts = await openReceipts('/dev/null/approvals', (sentence) => warnings.push(sentence));
  await receipts.save(receipt);
  assert.deepEqual(await receipts.list(), [receipt]);
  await receipts.spend(receipt);
  assert.deepEqual([await receipts.list(), await receipts.has('../nonce')], [[], true]);
  assert.match(warnings[0]!, /XDG_STATE_HOME/);
});
