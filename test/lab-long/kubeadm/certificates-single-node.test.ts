import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { powerOff, switchOn } from '../../../lab/faults/shared/power.ts';
import { waitForSsh } from '../../../lab/node/ssh.ts';
import { ownToken } from '../../activities/support/own-tokens.ts';
import { whileBroken } from '../../lab/support/broken.ts';
import { recoveryOf } from '../../lab/support/cpr.ts';
import { waitForResult } from '../../lab/support/lab-fixture.ts';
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

test('a kubelet that lost its certificate before a reboot gets one, although no API server runs', async () => {
  await whileBroken(lab, 'kubelet-certificate-missing', 'master-0', async () => {
    await powerOff(lab, lab.masters);
    await switchOn(lab, 'master-0');
    await waitForSsh(lab.settings, 'master-0');
    await expectCause(fixture, 'ControlPlaneCertificatesExpired');
    await proposeRenewal(fixture, 'urgent');
    await approveRenewal(fixture);
    const { outcome } = await waitForResult(recoveryOf(fixture));
    assert.equal(outcome.status, 'healed', outcome.sentence);
  });
});

test("a renewal works with cpr's own token expired, and says how to replace it", async () => {
  const valid = readFileSync(join(lab.settings.dir, 'cpr.kubeconfig'), 'utf8');
  const inventory = fixture.inventoryWith(valid.replace(/eyJ[\w.-]+/, ownToken({ old: 400 })));
  await fixture.worker.kill();
  await fixture.startWorker({ inventory });
  await whileBroken(lab, 'certificates-expired-after-shutdown', 'master-0', async () => {
    await proposeRenewal(fixture, 'urgent');
    await approveRenewal(fixture);
    const { outcome } = await waitForResult(recoveryOf(fixture));
    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.match(outcome.handOver ?? '', new RegExp(`token has expired.*cpr setup ${lab.name}`));
  });
});
