import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { faultNamed } from '../../../../lab/faults/index.ts';
import { silentProgress } from '../../../../lib/progress.ts';
import { abortUpdate } from '../../../../workflows/messages.ts';
import { type Recovery, untilApprovalRequest } from '../../../temporal/support/recoveries.ts';
import { whileBroken, withFault } from '../../faults/broken.ts';
import { writesByCpr } from '../../support/checks/audit.ts';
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

test('if the node is repaired manually after approval, the run resolves without changes', () =>
  whileBroken(fixture.lab, 'kubelet-anonymous', node, async () => {
    const { recovery, since } = await approvedAndHeld();
    await faultNamed('kubelet-anonymous').healByForce(fixture.lab, node, { progress: silentProgress() });
    shim.release();
    const { outcome } = await waitForResult(recovery);
    assert.equal(outcome.status, 'resolved', outcome.sentence);
    await assertNothingDone(since);
  }));

test('if another master fails after approval, the approval no longer counts', () =>
  whileBroken(fixture.lab, 'kubelet-anonymous', node, async () => {
    const { recovery, since } = await approvedAndHeld('master-2');
    await withFault(fixture.lab, 'etcd-member-stopped', 'master-2', async () => {
      shim.release();
      const { gate, plan } = await untilApprovalRequest(recovery, 'plan-2');
      assert.deepEqual(gate?.votes, []);
      assert.match(plan!.residualRisk.join(), /etcd on master-2 is not healthy/);
      await fixture.endRecovery();
    });
    await assertNothingDone(since);
    assert.deepEqual(await kubeletStarts(fixture.lab, node, since), []);
  }));

test('if a file in the plan changes after approval, the approval no longer counts and a new request shows the difference', () =>
  whileBroken(fixture.lab, 'kubelet-anonymous', node, async () => {
    const { recovery, since } = await approvedAndHeld();
    const file = '/etc/kubernetes/kubeconfig';
    await fixture.lab.sh(node, ['sh', '-c', `echo '# manual edit' >>${file}`]);
    shim.release();
    const { gate, timeline } = await untilApprovalRequest(recovery, 'plan-2');
    assert.deepEqual(gate?.votes, []);
    const events = timeline.map(({ text }) => text).join('\n');
    assert.match(events, /plan-1 is outdated and its approvals no longer count/);
    assert.match(events, /kubernetes\/kubeconfig|bootstrap kubeconfig/);
    await recovery.executeUpdate(abortUpdate, { args: [{ by: 'ada', reason: 'seen' }] });
    assert.equal((await waitForResult(recovery)).outcome.status, 'aborted');
    await assertNothingDone(since);
  }));

/** Returns an approved run whose recheck is held before it reaches this master. */
async function approvedAndHeld(where = node): Promise<{ recovery: Recovery; since: number }> {
  const recovery = await fixture.recover();
  await untilApprovalRequest(recovery);
  shim.holdAt({ script: 'any', when: 'before', address: fixture.lab.address(where) });
  const since = await approve(recovery);
  await reached(shim, recovery);
  return { recovery, since };
}

async function assertNothingDone(since: number): Promise<void> {
  const { lab } = fixture;
  assert.deepEqual(await writesByCpr(lab, new Date(since * 1000).toISOString()), []);
  assert.deepEqual(await journalEntries(lab, node, since), [], 'cpr made no change on the node');
}
