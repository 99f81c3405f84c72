import { after, test } from 'node:test';
import { recoverFrom, recoverWhileStillListed, sameAddressCases } from '../support/etcd/cases.ts';
import { patchSpec } from '../support/etcd/operator.ts';
import { openEtcdFixture } from '../support/etcd/recoveries.ts';
import { labs, useLab } from '../support/use-lab.ts';

/** The two operator versions share the cases in which no address changes. */
const lab = await useLab(labs['openshift-4.16']);
// Other files cover the default of two observations two minutes apart.
const fixture = await openEtcdFixture({ seenFor: '20s' });
await fixture.startWorker();
after(() => fixture[Symbol.asyncDispose]());

test('address change with the quorum guard closed: the member is replaced, and a foreign override is preserved', async (t) => {
  await patchSpec(lab, { unsupportedConfigOverrides: { theirs: { kept: true } } });
  await recoverFrom(t, fixture, { fault: 'etcd-address-change', node: 'master-2' });
  await patchSpec(lab, { unsupportedConfigOverrides: null });
});

test('lost data', async (t) => {
  await recoverFrom(t, fixture, { fault: 'etcd-data-lost', node: 'master-1' });
});

for (const { title, ...broken } of sameAddressCases.filter((_, index) => index % 2 === 1)) {
  test(title, async (t) => {
    await recoverFrom(t, fixture, broken);
  });
}

test('address change while the old member is still listed', (t) => recoverWhileStillListed(t, fixture));
