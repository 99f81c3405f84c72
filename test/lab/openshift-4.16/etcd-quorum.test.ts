import assert from 'node:assert/strict';
import { test } from 'node:test';
import { on } from '../../../lab/faults/shared/node-health.ts';
import { assertHealthyAndClean } from '../support/checks/end-state.ts';
import { assertEtcdHealthy } from '../support/etcd/health.ts';
import {
  assertDataLossMatchesPlan,
  openRestoreFixture,
  writeDuringEachTest,
} from '../support/etcd/restore-fixture.ts';
import { labs } from '../support/use-lab.ts';

/** The other sources of a restore are tested with the newer operator. */
const restore = await openRestoreFixture(labs['openshift-4.16']);
const { lab, fixture } = restore;
const writer = writeDuringEachTest(restore);

test('two masters lose their data while the third keeps running: restores from the survivor', async (t) => {
  await restore.loseQuorumExceptOn('master-1');
  await restore.recover();
  const params = await restore.approve(t);
  assert.deepEqual([params.restore?.source.way, params.first], ['survivor', 'master-1']);
  await restore.expectOutcome(t, 'healed');
  await assertDataLossMatchesPlan(t, writer(), params);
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
  await assertDataLossMatchesPlan(t, writer(), params);
  await assertEtcdHealthy(lab);
  await assertHealthyAndClean(fixture);
});
