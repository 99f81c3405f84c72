import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { whileBroken } from '../lab/faults/broken.ts';
import { backUp, untilNothingLeft } from '../lab/support/backups/backup-lab.ts';
import { assertHealthyAndClean } from '../lab/support/checks/end-state.ts';
import { captureBaseline, faultsOf } from '../lab/support/checks/node-checks.ts';
import { recoverFrom } from '../lab/support/etcd/cases.ts';
import { openEtcdFixture } from '../lab/support/etcd/recoveries.ts';
import { makeSshShim } from '../lab/support/interrupt/ssh-shim.ts';
import { approve, waitForResult } from '../lab/support/lab-fixture.ts';
import { assertRepeated, repeating } from '../lab/support/repeat.ts';
import { labs, useLab } from '../lab/support/use-lab.ts';

// Every mutating activity runs twice.
const node = 'master-1';
const lab = await useLab(labs.openshift);
const fixture = await openEtcdFixture({ seenFor: '5s' });
const shim = makeSshShim();
after(async () => {
  await fixture[Symbol.asyncDispose]();
  shim.remove();
});

test('KubeletAuthRecovery repairs an anonymous kubelet', async (t) => {
  const worker = await fixture.startWorker(repeating);
  t.after(() => worker.kill());
  const healthy = await captureBaseline(lab, node);
  await whileBroken(lab, 'kubelet-anonymous', node, async () => {
    const recovery = await fixture.recover();
    const approvedAt = await approve(recovery);
    const { outcome } = await waitForResult(recovery);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.deepEqual(await faultsOf(lab, node, healthy, approvedAt), []);
  });
  assertRepeated(
    [worker],
    ['backUpKubelet', 'installBootstrapCredential', 'restartKubelet', 'approveKubeletCsr'],
  );
  await assertHealthyAndClean(fixture);
});

test('EtcdRecovery replaces a member that lost its data, although the worker is killed after the removal', async (t) => {
  shim.killAt({ script: 'change-member', when: 'ended' });
  const first = await fixture.startWorker({ ...repeating, path: shim.directory });
  const workers = [first];
  await recoverFrom(t, fixture, {
    fault: 'etcd-data-lost',
    node,
    async meanwhile() {
      await first.ended;
      workers.push(await fixture.startWorker(repeating));
    },
  });
  assertRepeated(workers, ['takeSnapshot', 'copySnapshot', 'pauseRemediators', 'removeMember']);
});

test('the recovered cluster gets a tested backup', async () => {
  if (!fixture.hasWorker()) await fixture.startWorker();
  const { record } = await backUp(fixture);
  assert.equal(record.backup?.test.result, 'passed');
  await untilNothingLeft(lab);
});
