import assert from 'node:assert/strict';
import { after, afterEach, test } from 'node:test';
import { type Runbook, startRecovery } from '../../temporal/support/recoveries.ts';
import { requireHealthy, withFault } from '../faults/broken.ts';
import { assertHealthyAndClean } from '../support/checks/end-state.ts';
import { kubeletStarts } from '../support/checks/times.ts';
import { approve, openLabFixture, waitForResult } from '../support/lab-fixture.ts';
import { assertRepeated, repeating } from '../support/repeat.ts';
import { labs, useLab } from '../support/use-lab.ts';
import { startWriter } from '../support/writer.ts';

await useLab(labs['no-operators']);

// Real recoveries in which every mutating activity runs twice.
const fixture = await openLabFixture();
const { lab } = fixture;
const worker = await fixture.startWorker(repeating);
after(() => fixture[Symbol.asyncDispose]());
afterEach(() => fixture.endRecovery());

/** Returns the time of the approval. */
async function recover(runbook: Runbook, request: { node?: string } = {}): Promise<number> {
  const recovery = await startRecovery(fixture.temporal, { cluster: lab.name, ...request }, runbook);
  const approvedAt = await approve(recovery);
  const { outcome } = await waitForResult(recovery);
  assert.equal(outcome.status, 'healed', outcome.sentence);
  return approvedAt;
}

test('KubeletRestart restarts a hung kubelet exactly once', async () => {
  await requireHealthy(lab);
  await withFault(lab, 'kubelet-hung', 'master-1', async () => {
    const approvedAt = await recover('KubeletRestart', { node: 'master-1' });
    assert.equal((await kubeletStarts(lab, 'master-1', approvedAt)).length, 1);
    await requireHealthy(lab);
  });
  assertRepeated([worker], ['keepKubeletTraces', 'restartStalledKubelet']);
  await assertHealthyAndClean(fixture);
});

test('NodeCertificates recovers masters whose certificates expired while they were off', async () => {
  await requireHealthy(lab);
  await withFault(lab, 'all-masters-off-for-weeks', 'master-0', async () => {
    await recover('NodeCertificates');
    await requireHealthy(lab);
  });
  assertRepeated([worker], ['approveNodes']);
  await assertHealthyAndClean(fixture);
});

test('EtcdSpace clears the NOSPACE alarm and loses no acknowledged write', async (t) => {
  await requireHealthy(lab);
  const writer = await startWriter(lab);
  t.after(() => writer.stop());
  await withFault(lab, 'etcd-full', 'master-1', async () => {
    await recover('EtcdSpace');
    assert.equal((await lab.etcdctl('master-0', ['alarm', 'list'])).trim(), '');
    await lab.kubectl(['create', 'configmap', `after-${Date.now()}`]);
  });
  const { acknowledged, lost } = await writer.finish();
  assert.ok(acknowledged > 0);
  assert.deepEqual(lost, []);
  assertRepeated([worker], ['saveEtcdSnapshot', 'compactEtcd', 'defragmentNext', 'disarmNoSpace']);
  await assertHealthyAndClean(fixture);
});
