import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { assertHealthyAndClean } from '../lab/support/checks/end-state.ts';
import { requireHealthyEtcd } from '../lab/support/etcd/cases.ts';
import { assertEtcdHealthy } from '../lab/support/etcd/health.ts';
import { assertDataLossMatchesPlan, openRestoreFixture } from '../lab/support/etcd/restore-fixture.ts';
import { testPrepareRestore } from '../lab/support/prepare-restore.ts';
import { assertRepeated, repeating } from '../lab/support/repeat.ts';
import { labs } from '../lab/support/use-lab.ts';
import { startWriter } from '../lab/support/writer.ts';

const restore = await openRestoreFixture(labs.openshift);
const { lab, fixture } = restore;

// test/lab/no-operators/etcd-files.test.ts runs the same cases with etcd 3.5.
describe('preparing a restore with etcd 3.6', () => testPrepareRestore(lab));

test('EtcdQuorumRestore restores from the only survivor while every mutating activity runs twice', async (t) => {
  const worker = await fixture.startWorker(repeating);
  await requireHealthyEtcd(lab);
  const writer = await startWriter(lab);
  t.after(() => writer.stop());
  await restore.loseQuorumExceptOn('master-1');
  await restore.recover('--runbook=EtcdQuorumRestore');
  const params = await restore.approve(t);
  assert.deepEqual([params.restore?.source.way, params.first], ['survivor', 'master-1']);
  await restore.expectOutcome(t, 'healed');
  await assertDataLossMatchesPlan(t, writer, params);
  await assertEtcdHealthy(lab);
  assertRepeated([worker], ['prepareRestore', 'fenceMasters', 'startQuorum', 'bringApiBack', 'admitNext']);
  await assertHealthyAndClean(fixture);
});
