import { test } from 'node:test';
import { expectApiInsideCluster } from '../support/rescue/addons.ts';
import { rebootAtNewAddress } from '../support/rescue/address.ts';
import { approve, openRescueLab } from '../support/rescue/rescue-lab.ts';

const { lab, host, admin, expectRescued } = await openRescueLab({
  platform: 'kubeadm',
  masters: 1,
  addons: true,
});

test('after an address change, pods reach the API through kube-proxy', async (t) => {
  const { expectOldAddressGone } = await rebootAtNewAddress(lab, 'master-0');
  const ada = await admin();
  const terminal = ada.start(`cpr rescue ${host()}`);
  await approve(terminal, 'AddressChange');
  await expectRescued(t, ada, terminal);
  await expectOldAddressGone();
  await expectApiInsideCluster(lab);
});
