import assert from 'node:assert/strict';
import { afterEach, before, beforeEach, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { on } from '../../../../lab/faults/shared/node-health.ts';
import { deleteSavedFiles } from '../../../../lab/faults/shared/saved-files.ts';
import { assertHealthyAndClean } from '../../../lab/support/checks/end-state.ts';
import { startWriter, type Writer } from '../../../lab/support/writer.ts';
import { assertEtcdHealthy } from '../../support/etcd-health.ts';
import { untilSettled, untilThreeVoters } from '../../support/etcd-operator.ts';
import { untilEtcdApprovalRequest } from '../../support/etcd-recoveries.ts';
import { assertDataLossMatchesPlan, type RestoreFixture } from './restore-fixture.ts';

/** The scenarios run in sequence on one lab, so later ones also encounter earlier quarantines and snapshots. */
export function testRestoreScenarios(restore: RestoreFixture): void {
  const { lab, fixture } = restore;
  let writer: Writer;
  before(() => fixture.startWorker());
  beforeEach(async () => {
    await untilThreeVoters(lab, 'master-0', 1);
    await untilSettled(lab, 2, 15);
    writer = await startWriter(lab);
    await sleep(5000);
  });
  afterEach(async () => {
    writer.stop();
    await fixture.endRecovery();
  });

  test('two masters lose their data while the third keeps running: restores from the survivor', async (t) => {
    await restore.break('etcd-quorum-lost', 'master-1');
    await restore.recover();
    const params = await restore.approve(t);
    assert.deepEqual([params.restore?.source.way, params.first], ['survivor', 'master-1']);
    await restore.expectOutcome(t, 'healed');
    await assertDataLossMatchesPlan(t, writer, params);
    await assertEtcdHealthy(lab);
    await assertHealthyAndClean(fixture);
  });

  test('a power failure destroys two disks and one master has no manifest: restores from a copy, with a temporary override', async (t) => {
    await on(lab, 'master-1', 'rm', '/etc/kubernetes/manifests/etcd-pod.yaml');
    await restore.break('power-cut-two-disks', 'master-2');
    await restore.recover();
    const params = await restore.approve(t);
    assert.deepEqual([params.restore?.source.way, params.first], ['copy', 'master-2']);
    await restore.expectOutcome(t, 'healed');
    await assertDataLossMatchesPlan(t, writer, params);
    await assertEtcdHealthy(lab);
    await assertHealthyAndClean(fixture);
  });

  test('all three databases are unreadable: restores from the snapshot, and the report lists the lost changes', async (t) => {
    const path = '/home/core/assets/backup/snapshot_2026-01-01_000000.db';
    await on(lab, 'master-0', 'mkdir', '-p', '/home/core/assets/backup');
    await lab.etcdctl('master-0', ['snapshot', 'save', path]);
    await lab.kubectl(['create', 'configmap', 'after-the-backup']);
    await restore.break('etcd-all-corrupt', 'master-0');
    await restore.recover();
    const params = await restore.approve(t);
    assert.equal(params.restore?.source.path, path);
    const { report } = await restore.expectOutcome(t, 'healed');
    assert.match(report, /## Data loss[^#]*configmaps\/default\/after-the-backup: create by system:admin/);
    assert.doesNotMatch(await lab.kubectl(['get', 'configmaps']), /after-the-backup/);
    await assertDataLossMatchesPlan(t, writer, params);
    await assertEtcdHealthy(lab);
    await assertHealthyAndClean(fixture);
  });

  test('a power failure destroys one disk while a member is stopped: the other two restart without data loss', async (t) => {
    await restore.break('etcd-member-stopped', 'master-0');
    deleteSavedFiles(lab, 'etcd-member-stopped', 'master-0');
    await sleep(15_000);
    await restore.break('power-cut-one-disk', 'master-2');
    await restore.recover();
    await restore.expectOutcome(t, 'DataMayBeSetBack');
    await restore.recover('--intact=master-0,master-1');
    const params = await restore.approve(t);
    assert.equal(params.restore, undefined);
    await restore.expectOutcome(t, 'owed');
    await assertDataLossMatchesPlan(t, writer, params);

    const { runbook } = await untilEtcdApprovalRequest(await restore.recover());
    assert.equal(runbook, 'EtcdRecovery');
  });
}
