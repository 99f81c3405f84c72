import assert from 'node:assert/strict';
import { test } from 'node:test';
import { exitCodes } from '../../../client/exit-codes.ts';
import { openKubeadmLab } from '../support/kubeadm/kubeadm-lab.ts';
import { expectHealthyAfterReboot, rebootAtNewAddress, replaceIn } from '../support/rescue/address.ts';
import { installCpr } from '../support/rescue/person.ts';
import { approve, rescuesOn } from '../support/rescue/rescue-lab.ts';
import { exclusive, labs } from '../support/use-lab.ts';

const site = await openKubeadmLab(exclusive(labs['kubeadm-3']));
const { lab, host, admin, expectRescued } = rescuesOn(site.lab, await installCpr());

test('a site moves the first master, although its worker is killed after each script', async (t) => {
  const { from, to, expectOldAddressGone } = await rebootAtNewAddress(lab, 'master-0');
  replaceIn(site.fixture.inventory, from, to);
  await site.restartWorker();
  await site.propose(t, 'AddressChange');
  const scripts = ['change-address', 'update-peer-url', 'update-config-maps'];
  await site.losingNoWrite(t, () =>
    site.complete(t, ...scripts.map((script) => ({ script, when: 'ended' as const }))),
  );
  await expectOldAddressGone();
  await site.expectCauses();
});

test('a rescue moves a master that joined, and it survives a reboot', async (t) => {
  const { expectOldAddressGone } = await rebootAtNewAddress(lab, 'master-2');
  const ada = await admin();
  const terminal = ada.start(`cpr rescue ${host('master-2')} ${host('master-1')}`);
  await approve(terminal, 'AddressChange');
  await expectRescued(t, ada, terminal);
  await expectOldAddressGone();
  await expectHealthyAfterReboot(lab, 'master-2', ada);
});

test('two moved masters get advice and no plan', async (t) => {
  for (const node of ['master-0', 'master-1']) await rebootAtNewAddress(lab, node);
  const terminal = (await admin()).start(`cpr rescue ${lab.masters.map((node) => host(node)).join(' ')}`);
  assert.match(
    await terminal.exits(exitCodes.findings),
    /master-0 changed.*master-1 changed.*all masters but one/,
  );
  t.diagnostic(terminal.screen());
});
