import { after, test } from 'node:test';
import { SHORT_DELAYS } from '../../../lab/platform/delays.ts';
import { recoverFrom, recoverWhileStillListed, sameAddressCases } from '../support/etcd-cases.ts';
import { patchSpec } from '../support/etcd-operator.ts';
import { openEtcdFixture } from '../support/etcd-recoveries.ts';
import { ownLab } from '../support/own-lab.ts';

/** Uses the older operator. Needs a dedicated lab because a node's address changes. */
const { lab, close } = await ownLab('rec416', '10.98.0', '4.16', { delays: SHORT_DELAYS });
// Other files cover the default of two observations two minutes apart.
const fixture = await openEtcdFixture({ seenFor: '20s' });
await fixture.startWorker();
after(async () => {
  await fixture[Symbol.asyncDispose]();
  await close();
});

test('address change with the quorum guard closed: the member is replaced, and a foreign override is preserved', async (t) => {
  await patchSpec(lab, { unsupportedConfigOverrides: { theirs: { kept: true } } });
  await recoverFrom(t, fixture, { fault: 'etcd-address-change', node: 'master-2' });
  await patchSpec(lab, { unsupportedConfigOverrides: null });
});

test('lost data', async (t) => {
  await recoverFrom(t, fixture, { fault: 'etcd-data-lost', node: 'master-1' });
});

for (const { title, ...broken } of sameAddressCases) {
  test(title, async (t) => {
    await recoverFrom(t, fixture, broken);
  });
}

test('address change while the old member is still listed', (t) => recoverWhileStillListed(t, fixture));
