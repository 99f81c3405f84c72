import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { faultNamed } from '../../../../lab/faults/index.ts';
import { submitRivalCsr } from '../../../../lab/faults/kubelet/foreign-csrs.ts';
import { silentProgress } from '../../../../lib/progress.ts';
import { abortUpdate, resolveStepUpdate } from '../../../../workflows/messages.ts';
import { refusalOf, untilState } from '../../../temporal/support/recoveries.ts';
import { requireHealthy, whileBroken } from '../../faults/broken.ts';
import { writesByCpr } from '../../support/checks/audit.ts';
import { assertHealthyAndClean } from '../../support/checks/end-state.ts';
import { captureBaseline, faultsOf } from '../../support/checks/node-checks.ts';
import { journalEntries, kubeletStarts } from '../../support/checks/times.ts';
import { reached } from '../../support/interrupt/reached.ts';
import { makeSshShim, type SshShim } from '../../support/interrupt/ssh-shim.ts';
import { approve, type LabFixture, openLabFixture, waitForResult } from '../../support/lab-fixture.ts';
import { labs, useLab } from '../../support/use-lab.ts';

await useLab(labs['no-operators']);

const node = 'master-1';
let fixture: LabFixture;
let shim: SshShim;
before(async () => {
  fixture = await openLabFixture();
  shim = makeSshShim();
  await fixture.startWorker({ path: shim.directory });
});
after(async () => {
  await fixture[Symbol.asyncDispose]();
  shim.remove();
});

test('an abort before the restart restores the bootstrap kubeconfig and does not restart the kubelet', () =>
  whileBroken(fixture.lab, 'kubelet-anonymous', node, async () => {
    const { lab } = fixture;
    const filesBefore = await credentials();
    shim.holdAt({ script: 'install-bootstrap', when: 'ended' });
    const recovery = await fixture.recover();
    const approvedAt = await approve(recovery);
    await reached(shim, recovery);
    assert.notEqual(await credentials(), filesBefore, 'the new bootstrap kubeconfig was installed');
    await recovery.executeUpdate(abortUpdate, { args: [{ by: 'grace', reason: 'wrong node' }] });
    shim.release();

    const { outcome } = await waitForResult(recovery);
    assert.equal(outcome.status, 'aborted', outcome.sentence);
    assert.equal(await credentials(), filesBefore);
    assert.deepEqual(await kubeletStarts(lab, node, approvedAt), []);
    const writes = await writesByCpr(lab, new Date(approvedAt * 1000).toISOString());
    assert.deepEqual(writes, ['create serviceaccounts/token: 201'], 'no CSR was approved');
  }));

test('after the restart, an abort is refused, a rival CSR blocks the step, and a retry succeeds', async () => {
  const { lab } = fixture;
  await requireHealthy(lab);
  const healthy = await captureBaseline(lab, node);
  await whileBroken(lab, 'kubelet-anonymous', node, async () => {
    shim.holdAt({ script: 'restart-kubelet', when: 'ended' });
    const recovery = await fixture.recover();
    const approvedAt = await approve(recovery);
    await reached(shim, recovery);
    const abort = recovery.executeUpdate(abortUpdate, { args: [{ by: 'ada', reason: 'too late' }] });
    assert.equal((await refusalOf(abort)).type, 'PastPointOfNoReturn', 'the run cannot be rolled back');
    const rival = await submitRivalCsr(lab, node);
    shim.release();

    try {
      const { blocked } = await untilState(recovery, (state) => state.blocked !== undefined);
      assert.equal(blocked?.errorType, 'TwoMatchingCsrs', blocked?.error);
      assert.match(blocked?.error ?? '', new RegExp(rival.name));
      assert.deepEqual(blocked?.choices, ['retry'], 'retry is the only choice after the restart');
      const since = new Date(approvedAt * 1000).toISOString();
      assert.deepEqual(await writesByCpr(lab, since), ['create serviceaccounts/token: 201']);

      const retry = {
        stepId: blocked?.stepId ?? '',
        action: 'retry',
        by: 'grace',
        reason: 'rival known',
      } as const;
      await recovery.executeUpdate(resolveStepUpdate, { args: [retry] });
      const { outcome } = await waitForResult(recovery);
      assert.equal(outcome.status, 'healed', outcome.sentence);
      assert.equal((await kubeletStarts(lab, node, approvedAt)).length, 2);
      assert.deepEqual(await faultsOf(lab, node, healthy, approvedAt), []);
      assert.equal(await stateOf(rival.name), '', 'the rival CSR was never approved');
    } finally {
      await faultNamed('rival-csr').healByForce(lab, node, { progress: silentProgress() });
    }
  });
  await assertHealthyAndClean(fixture);
});

test('a hung SSH connection times out, and the node counts as not inspected', async () => {
  shim.holdAt({ script: 'observe-kubelet', when: 'begun', address: fixture.lab.address(node) });
  const recovery = await fixture.recover();
  const { outcome } = await waitForResult(recovery);
  shim.release();
  assert.equal(outcome.status, 'refused', outcome.sentence);
  assert.ok(
    ['EvidenceIncomplete', 'NodeUnreachable', 'OtherMasterUnknown'].includes(outcome.reason ?? ''),
    `${outcome.reason}: ${outcome.sentence}`,
  );
  assert.deepEqual(await journalEntries(fixture.lab, node, Date.now() / 1000 - 5), []);
});

/** Hashes of the files that a recovery replaces. */
async function credentials(): Promise<string> {
  const script = 'sha256sum /etc/kubernetes/kubeconfig /var/lib/kubelet/kubeconfig; ls /var/lib/kubelet/pki';
  return (await fixture.lab.sh(node, ['sh', '-c', script])).stdout;
}

async function stateOf(csr: string): Promise<string> {
  return fixture.lab.kubectl(['get', 'csr', csr, '-o', 'jsonpath={.status.conditions[*].type}']);
}
