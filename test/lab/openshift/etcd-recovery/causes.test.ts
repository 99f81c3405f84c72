import { after, test } from 'node:test';
import { recoverFrom, recoverWhileStillListed, sameAddressCases } from '../../support/etcd/cases.ts';
import { openEtcdFixture } from '../../support/etcd/recoveries.ts';
import { labs, useLab } from '../../support/use-lab.ts';

/** The two operator versions share the cases in which no address changes. */
await useLab(labs.openshift);
const fixture = await openEtcdFixture({ seenFor: '20s' });
await fixture.startWorker();
after(() => fixture[Symbol.asyncDispose]());

for (const { title, ...broken } of sameAddressCases.filter((_, index) => index % 2 === 0)) {
  test(title, async (t) => {
    await recoverFrom(t, fixture, broken);
  });
}

test('address change while the old member is still listed', (t) => recoverWhileStillListed(t, fixture));
