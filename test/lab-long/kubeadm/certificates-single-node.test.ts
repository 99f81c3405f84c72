import assert from 'node:assert/strict';
import { test } from 'node:test';
import { whileBroken } from '../../lab/support/broken.ts';
import { startWriter } from '../../lab/support/writer.ts';
import { approveRenewal, expectCause, expectRenewed, proposeRenewal } from '../support/certificates.ts';
import { kubeadmFixture } from '../support/kubelet-lab.ts';

const fixture = await kubeadmFixture(1);
const { lab } = fixture;

for (const [fault, cause, mode] of [
  ['certificates-expiring', 'ControlPlaneCertificatesExpiring', 'downtime'],
  ['certificates-expired', 'ControlPlaneCertificatesExpired', 'urgent'],
  ['certificates-expired-after-shutdown', 'ControlPlaneCertificatesExpired', 'urgent'],
] as const) {
  test(`${fault} is repaired on one master, and the plan states the downtime`, async (t) => {
    const writer = await startWriter(lab);
    t.after(() => writer.stop());
    await whileBroken(lab, fault, 'master-0', async () => {
      await expectCause(fixture, cause);
      await proposeRenewal(fixture, mode);
      await approveRenewal(fixture);
      await expectRenewed(t, fixture);
    });
    assert.deepEqual((await writer.finish()).lost, []);
  });
}
