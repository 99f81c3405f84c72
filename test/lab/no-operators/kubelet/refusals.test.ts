import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { submitRivalCsr } from '../../../../lab/faults/kubelet/foreign-csrs.ts';
import { requireHealthy, whileBroken, withFault } from '../../faults/broken.ts';
import { requestsByCpr, writesByCpr } from '../../support/checks/audit.ts';
import { fingerprint } from '../../support/checks/fingerprint.ts';
import { type LabFixture, openLabFixture, waitForResult } from '../../support/lab-fixture.ts';
import { labs, useLab } from '../../support/use-lab.ts';

await useLab(labs['no-operators']);

const node = 'master-1';
let fixture: LabFixture;
before(async () => {
  fixture = await openLabFixture();
  await fixture.startWorker();
});
after(() => fixture[Symbol.asyncDispose]());

test('a healthy node is not changed', async () => {
  await requireHealthy(fixture.lab);
  await assertRefused('NodeHealthy');
});

test('a stopped kubelet is refused as a different fault', () =>
  whileBroken(fixture.lab, 'kubelet-stopped', node, () => assertRefused('KubeletStopped')));

test('on a node whose kubelet is anonymous', (t) =>
  whileBroken(fixture.lab, 'kubelet-anonymous', node, async () => {
    const also = (name: string, fault: string, where: string, reason: string) =>
      t.test(name, () => withFault(fixture.lab, fault, where, () => assertRefused(reason)));

    await also('the run is refused while SSH is closed', 'ssh-closed', node, 'NodeUnreachable');
    await also(
      'the run is refused while another master is unreachable',
      'ssh-closed',
      'master-2',
      'OtherMasterUnknown',
    );
    await t.test('the run is refused if two CSRs match', () =>
      withFault(fixture.lab, 'rival-csr', node, async () => {
        await submitRivalCsr(fixture.lab, node);
        await assertRefused('TwoMatchingCsrs');
      }),
    );
  }));

/** Asserts a refusal for this reason, with no API writes by cpr and no changes on the node. */
async function assertRefused(reason: string): Promise<void> {
  const { lab } = fixture;
  const since = new Date().toISOString();
  const filesBefore = await fingerprint(lab, node);
  const recovery = await fixture.recover();
  const { outcome, report } = await waitForResult(recovery);
  assert.deepEqual(
    { status: outcome.status, reason: outcome.reason },
    { status: 'refused', reason },
    outcome.sentence,
  );
  assert.ok(outcome.handOver, 'the outcome includes a next step');
  assert.match(report, new RegExp(reason));
  assert.ok((await requestsByCpr(lab, since)) > 0, "the audit log has cpr's reads, so it would show a write");
  assert.deepEqual(await writesByCpr(lab, since), []);
  assert.equal(await fingerprint(lab, node), filesBefore);
}
