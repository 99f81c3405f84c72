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

/** The scenarios run in sequence on one lab, so later ones also encounter earlier quarantines and snapshots. */
export function testFourWays(night: Night): void {
  const { lab, fixture: stage } = night;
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

  test('two masters lose their data while the third keeps running: restores from the survivor', async (t) => {
    await night.break('etcd-quorum-lost', 'master-1');
    await night.recover();
    const pins = await night.approve(t);
    assert.deepEqual([pins.restore?.source.way, pins.first], ['survivor', 'master-1']);
    await night.expectOutcome(t, 'healed');
    await assertAsPromised(t, writer, pins);
    await assertWhole(lab);
  });

  test('a power failure destroys two disks and one master has no manifest: restores from a copy, with a temporary override', async (t) => {
    await on(lab, 'master-1', 'rm', '/etc/kubernetes/manifests/etcd-pod.yaml');
    await night.break('power-cut-two-disks', 'master-2');
    await night.recover();
    const pins = await night.approve(t);
    assert.deepEqual([pins.restore?.source.way, pins.first], ['copy', 'master-2']);
    await night.expectOutcome(t, 'healed');
    await assertAsPromised(t, writer, pins);
    await assertWhole(lab);
  });

  test('all three databases are unreadable: restores from the snapshot, and the report lists the lost changes', async (t) => {
    const path = '/home/core/assets/backup/snapshot_2026-01-01_000000.db';
    await on(lab, 'master-0', 'mkdir', '-p', '/home/core/assets/backup');
    await lab.etcdctl('master-0', ['snapshot', 'save', path]);
    await lab.kubectl(['create', 'configmap', 'after-the-backup']);
    await night.break('etcd-all-corrupt', 'master-0');
    await night.recover();
    const pins = await night.approve(t);
    assert.equal(pins.restore?.source.path, path);
    const { report } = await night.expectOutcome(t, 'healed');
    assert.match(report, /## Data loss[^#]*configmaps\/default\/after-the-backup: create by system:admin/);
    assert.doesNotMatch(await lab.kubectl(['get', 'configmaps']), /after-the-backup/);
    await assertAsPromised(t, writer, pins);
    await assertWhole(lab);
  });

  test('a power failure destroys one disk while a member is stopped: the other two restart without data loss', async (t) => {
    await night.break('etcd-member-stopped', 'master-0');
    deleteSavedFiles(lab, 'etcd-member-stopped', 'master-0');
    await sleep(15_000);
    await night.break('power-cut-one-disk', 'master-2');
    await night.recover();
    await night.expectOutcome(t, 'DataMayBeSetBack');
    await night.recover('--intact=master-0,master-1');
    const pins = await night.approve(t);
    assert.equal(pins.restore, undefined);
    await night.expectOutcome(t, 'owed');
    await assertAsPromised(t, writer, pins);

    const { runbook } = await untilEtcdGate(await night.recover());
    assert.equal(runbook, 'EtcdRecovery');
  });
}
