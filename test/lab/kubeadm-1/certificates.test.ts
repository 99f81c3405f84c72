import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { powerOff, switchOn } from '../../../lab/faults/shared/power.ts';
import { waitForSsh } from '../../../lab/node/ssh.ts';
import { ownToken } from '../../activities/support/own-tokens.ts';
import { whileBroken } from '../faults/broken.ts';
import { assertHealthyAndClean } from '../support/checks/end-state.ts';
import { assertRenewed, proposeRenewal } from '../support/kubeadm/certificates.ts';
import { openKubeadmLab } from '../support/kubeadm/kubeadm-lab.ts';
import { exclusive, labs } from '../support/use-lab.ts';

const kubeadm = await openKubeadmLab(exclusive(labs['kubeadm-1']));
const { fixture, lab, expectCauses, complete, losingNoWrite } = kubeadm;

for (const [fault, cause, mode] of [
  ['certificates-expiring', 'ControlPlaneCertificatesExpiring', 'downtime'],
  ['certificates-expired', 'ControlPlaneCertificatesExpired', 'urgent'],
] as const) {
  test(`${fault} is repaired on one master, and the plan states the downtime`, async (t) => {
    await losingNoWrite(t, () =>
      whileBroken(lab, fault, 'master-0', async () => {
        await expectCauses(cause);
        await proposeRenewal(t, kubeadm, mode);
        await complete(t);
        await assertRenewed(kubeadm);
      }),
    );
  });
}

test('a kubelet that lost its certificate before a reboot gets one, although no API server runs', async (t) => {
  await whileBroken(lab, 'kubelet-certificate-missing', 'master-0', async () => {
    await powerOff(lab, lab.masters);
    await switchOn(lab, 'master-0');
    await waitForSsh(lab.settings, 'master-0');
    await expectCauses('ControlPlaneCertificatesExpired');
    await proposeRenewal(t, kubeadm, 'urgent');
    await complete(t);
  });
  await assertHealthyAndClean(kubeadm.fixture);
});

test("a renewal works with cpr's own token expired, and says how to replace it", async (t) => {
  const valid = readFileSync(join(lab.settings.dir, 'cpr.kubeconfig'), 'utf8');
  const inventory = fixture.inventoryWith(valid.replace(/eyJ[\w.-]+/, ownToken({ old: 400 })));
  await kubeadm.restartWorker({ inventory });
  await whileBroken(lab, 'certificates-expired-after-shutdown', 'master-0', async () => {
    await proposeRenewal(t, kubeadm, 'urgent');
    const { outcome } = await complete(t);
    assert.match(outcome.handOver ?? '', new RegExp(`token has expired.*cpr setup ${lab.name}`));
  });
  await kubeadm.restartWorker();
  await assertHealthyAndClean(kubeadm.fixture);
});
