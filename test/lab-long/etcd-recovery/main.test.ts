import { after, test } from 'node:test';
import { SHORT_DELAYS } from '../../../lab/platform/delays.ts';
import { recoverFrom, recoverWhileStillListed, sameAddressCases } from '../support/etcd-cases.ts';
import { openEtcdFixture } from '../support/etcd-recoveries.ts';
import { ownLab } from '../support/own-lab.ts';

/**
 * Uses the newer operator; realistic-delays.test.ts has its other cases.
 * Needs a dedicated lab because a node's address changes permanently.
 */
const { close } = await ownLab('recmain', '10.97.0', 'main', { delays: SHORT_DELAYS });
const fixture = await openEtcdFixture({ seenFor: '20s' });
await fixture.startWorker();
after(async () => {
  await fixture[Symbol.asyncDispose]();
  await close();
});

for (const { title, ...broken } of sameAddressCases) {
  test(title, async (t) => {
    await recoverFrom(t, fixture, broken);
  });
}

test('address change while the old member is still listed', (t) => recoverWhileStillListed(t, fixture));
