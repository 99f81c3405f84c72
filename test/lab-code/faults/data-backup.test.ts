import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { backUpData, deleteDataBackup, hasDataBackup, restoreData } from '../../../lab/faults/etcd/outage.ts';
import type { Lab } from '../../../lab/lab.ts';

const dir = mkdtempSync(join(tmpdir(), 'data-backup-'));
after(() => rmSync(dir, { recursive: true }));
const lab = { dir, settings: { dir } } as Lab;
const data = join(dir, 'nodes/master-1/data/etcd');
const database = join(data, 'member/snap/db');

test('the first data backup is never overwritten and remains until it is deleted', async () => {
  mkdirSync(join(data, 'member/snap'), { recursive: true });
  writeFileSync(database, 'good');
  await backUpData(lab, 'a-fault', 'master-1');
  writeFileSync(database, 'bad');
  writeFileSync(join(data, 'left'), '');
  await backUpData(lab, 'a-fault', 'master-1');
  await restoreData(lab, 'a-fault', 'master-1');
  assert.equal(readFileSync(database, 'utf8'), 'good');
  assert.deepEqual(readdirSync(data), ['member']);
  assert.ok(hasDataBackup(lab, 'a-fault', 'master-1'));
  deleteDataBackup(lab, 'a-fault', 'master-1');
  assert.ok(!hasDataBackup(lab, 'a-fault', 'master-1'));
});
