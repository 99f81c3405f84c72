import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { on } from '../../../../lab/faults/shared/node-health.ts';
import { deleteSavedFiles } from '../../../../lab/faults/shared/saved-files.ts';
import { assertHealthyAndClean } from '../../support/checks/end-state.ts';
import { assertEtcdHealthy } from '../../support/etcd/health.ts';
import { untilEtcdApprovalRequest } from '../../support/etcd/recoveries.ts';
import {
  assertDataLossMatchesPlan,
  openRestoreFixture,
  writeDuringEachTest,
} from '../../support/etcd/restore-fixture.ts';
import { exclusive, labs } from '../../support/use-lab.ts';

/** The other sources of a restore are tested with the older operator. */
const restore = await openRestoreFixture(exclusive(labs.openshift));
const { lab, fixture } = restore;
const writer = writeDuringEachTest(restore);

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
  await assertDataLossMatchesPlan(t, writer(), params);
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
  await assertDataLossMatchesPlan(t, writer(), params);

  const { runbook } = await untilEtcdApprovalRequest(await restore.recover());
  assert.equal(runbook, 'EtcdRecovery');
});
