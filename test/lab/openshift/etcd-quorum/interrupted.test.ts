import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { on } from '../../../../lab/faults/shared/node-health.ts';
import { waitUntil } from '../../../../lab/host/wait.ts';
import { assertHealthyAndClean } from '../../support/checks/end-state.ts';
import { watchClusters } from '../../support/etcd/clusters.ts';
import { assertEtcdHealthy } from '../../support/etcd/health.ts';
import { assertDataLossMatchesPlan, openRestoreFixture } from '../../support/etcd/restore-fixture.ts';
import { makeSshShim } from '../../support/interrupt/ssh-shim.ts';
import { labs } from '../../support/use-lab.ts';
import { startWriter } from '../../support/writer.ts';

const restore = await openRestoreFixture(labs.openshift);
const { lab, fixture } = restore;
const shim = makeSshShim();
const startWorker = () => fixture.startWorker({ path: shim.directory });
const untilTriggered = () =>
  waitUntil('the breakpoint', async () => shim.sprung() || 'not reached', {
    withinMs: 480_000,
    everyMs: 50,
  });
let worker = await startWorker();
const writer = await startWriter(lab);
after(() => {
  writer.stop();
  shim.remove();
});
await restore.loseQuorumExceptOn('master-0');
writer.stop();

test('an abort after fencing restores the data and manifests', async (t) => {
  await restore.recover();
  shim.holdAt({ script: 'fence-etcd', when: 'ended', address: lab.address('master-0') });
  const { runId } = await restore.approve(t);
  await untilTriggered();
  assert.doesNotMatch(await on(lab, 'master-0', 'ls', '/var/lib/etcd'), /^member$/m);
  await restore.runAs('ada', 'abort', lab.name);
  shim.release();
  await restore.expectOutcome(t, 'aborted');
  await on(lab, 'master-0', 'test', '-s', '/var/lib/etcd/member/snap/db');
  for (const node of lab.masters) {
    await on(lab, node, 'test', '-s', '/etc/kubernetes/manifests/etcd-pod.yaml');
    assert.equal(
      await on(lab, node, 'find', '/var/lib', '-maxdepth', '2', '-name', `*quarantine-${runId}`),
      '',
    );
  }
});

/** Each interruption restarts its step, which then reaches the next one. Temporal is killed during `holdAt`. */
const interruptions = [
  ['killAt', 'prepare-restore', 'begun'],
  ['killAt', 'fence-etcd', 'begun'],
  ['cutAt', 'fence-etcd', 'begun'],
  ['holdAt', 'fence-etcd', 'ended'],
  ['cutAt', 'start-etcd', 'begun'],
  ['killAt', 'start-etcd', 'ended'],
  ['holdAt', 'start-etcd', 'ended'],
  ['killAt', 'wake-control-plane', 'begun'],
  ['cutAt', 'survey-etcd', 'begun'],
  ['holdAt', 'wake-control-plane', 'begun'],
  ['killAt', 'release-etcd', 'ended'],
] as const;

const arm = (at: number) => {
  const [how, script, when] = interruptions[at] ?? [];
  if (how) shim[how]({ script, when });
};

test('killing the worker, SSH or Temporal at each step up to the first write still yields one cluster', async (t) => {
  using clusters = watchClusters(lab);
  // Without the manifest, the snapshot needs its own pod.
  await on(lab, 'master-0', 'rm', '/etc/kubernetes/manifests/etcd-pod.yaml');
  await restore.recover();
  arm(0);
  const params = await restore.approve(t);
  for (const [at, [how]] of interruptions.entries()) {
    await untilTriggered();
    if (how === 'holdAt') {
      await fixture.temporal.killServer();
      shim.release();
      await fixture.temporal.startServerAgain();
    }
    arm(at + 1);
    if (how !== 'killAt') continue;
    await worker.kill();
    worker = await startWorker();
  }
  await restore.expectOutcome(t, 'healed');
  assert.equal((await clusters.finish()).length, 1);
  await assertDataLossMatchesPlan(t, writer, params);
  await assertEtcdHealthy(lab);
  const journal = await on(lab, 'master-0', 'journalctl', '-t', 'control-plane-recovery');
  for (const change of ['prepared a restore', 'moved /var/lib/etcd/member', 'moved the selected data to'])
    assert.equal(journal.split(`run ${params.runId}: ${change}`).length - 1, 1, change);
  assert.doesNotMatch(await on(lab, 'master-0', 'ls', '-a', '/etc/kubernetes/manifests'), /cpr/);
  await assertHealthyAndClean(fixture);
});
