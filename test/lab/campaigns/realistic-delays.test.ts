import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { recoverFrom } from '../support/etcd/cases.ts';
import { patchSpec } from '../support/etcd/operator.ts';
import { openEtcdFixture } from '../support/etcd/recoveries.ts';
import { useLab } from '../support/use-lab.ts';

/** The default policy, and an operator as slow as the real one: over ten minutes a case. */
const lab = await useLab({ platform: 'main' });
const fixture = await openEtcdFixture();
await fixture.startWorker();
after(() => fixture[Symbol.asyncDispose]());

/**
 * The keys are deliberately unsorted, to detect a writer that rewrites the whole object instead of only its own key.
 */
const FOREIGN_OVERRIDES = { zeta: [1, { b: 2, a: 1 }], controllers: { 'etcd-defrag': 'a "quoted" word' } };

test('lost data: the member is quarantined, removed and re-added by the operator with one approval', async (t) => {
  await recoverFrom(t, fixture, { fault: 'etcd-data-lost', node: 'master-1' });
});

test('address change with foreign overrides: the member is replaced, and the overrides are preserved', async (t) => {
  await patchSpec(lab, { unsupportedConfigOverrides: FOREIGN_OVERRIDES });
  const { report } = await recoverFrom(t, fixture, { fault: 'etcd-address-change', node: 'master-2' });
  assert.match(report, new RegExp(lab.address('master-2').replaceAll('.', '\\.')));
  await patchSpec(lab, { unsupportedConfigOverrides: null });
});
