import assert from 'node:assert/strict';
import { afterEach, before, beforeEach, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { on } from '../../../../lab/faults/shared/node-health.ts';
import { deleteSavedFiles } from '../../../../lab/faults/shared/saved-files.ts';
import { startWriter, type Writer } from '../../../lab/support/writer.ts';
import { assertWhole } from '../../support/etcd-health.ts';
import { untilSettled, untilThreeVoters } from '../../support/etcd-operator.ts';
import { untilEtcdGate } from '../../support/etcd-recoveries.ts';
import { assertAsPromised, type Night } from './night.ts';

/** One after another on one lab, so each later one also meets the quarantines and snapshots of the earlier ones. */
export function testFourWays(night: Night): void {
  const { lab, stage } = night;
  let writer: Writer;
  before(() => stage.startWorker());
  beforeEach(async () => {
    await untilThreeVoters(lab, 'master-0', 1);
    await untilSettled(lab, 2, 15);
    writer = await startWriter(lab);
    await sleep(5000);
  });
  afterEach(async () => {
    writer.stop();
    await stage.endRecovery();
  });

  test('the data of two masters is gone while the third runs: restored from the survivor', async (t) => {
    await night.break('etcd-quorum-lost', 'master-1');
    await night.recover();
    const pins = await night.approve(t);
    assert.deepEqual([pins.restore?.source.way, pins.first], ['survivor', 'master-1']);
    await night.ends(t, 'healed');
    await assertAsPromised(t, writer, pins);
    await assertWhole(lab);
  });

  test('a power cut kills two disks, and one master has no manifest: restored from a copy, with the override lent', async (t) => {
    await on(lab, 'master-1', 'rm', '/etc/kubernetes/manifests/etcd-pod.yaml');
    await night.break('power-cut-two-disks', 'master-2');
    await night.recover();
    const pins = await night.approve(t);
    assert.deepEqual([pins.restore?.source.way, pins.first], ['copy', 'master-2']);
    await night.ends(t, 'healed');
    await assertAsPromised(t, writer, pins);
    await assertWhole(lab);
  });

  test('all three are unreadable: restored from the snapshot, and the report names what came after it', async (t) => {
    const path = '/home/core/assets/backup/snapshot_2026-01-01_000000.db';
    await on(lab, 'master-0', 'mkdir', '-p', '/home/core/assets/backup');
    await lab.etcdctl('master-0', ['snapshot', 'save', path]);
    await lab.kubectl(['create', 'configmap', 'after-the-backup']);
    await night.break('etcd-all-corrupt', 'master-0');
    await night.recover();
    const pins = await night.approve(t);
    assert.equal(pins.restore?.source.path, path);
    const { report } = await night.ends(t, 'healed');
    assert.match(
      report,
      /## What was lost[^#]*configmaps\/default\/after-the-backup: create by system:admin/,
    );
    assert.doesNotMatch(await lab.kubectl(['get', 'configmaps']), /after-the-backup/);
    await assertAsPromised(t, writer, pins);
    await assertWhole(lab);
  });

  test('a power cut kills one disk while a member was stopped: both others start as they are, and nothing is lost', async (t) => {
    await night.break('etcd-member-stopped', 'master-0');
    deleteSavedFiles(lab, 'etcd-member-stopped', 'master-0');
    await sleep(15_000);
    await night.break('power-cut-one-disk', 'master-2');
    await night.recover();
    await night.ends(t, 'DataMayBeSetBack');
    await night.recover('--intact=master-0,master-1');
    const pins = await night.approve(t);
    assert.equal(pins.restore, undefined);
    await night.ends(t, 'owed');
    await assertAsPromised(t, writer, pins);

    const { runbook } = await untilEtcdGate(await night.recover());
    assert.equal(runbook, 'EtcdRecovery');
  });
}
