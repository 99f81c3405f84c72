import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { faultNamed } from '../../../../lab/faults/index.ts';
import { silentProgress } from '../../../../lib/progress.ts';
import { startRecovery } from '../../../temporal/support/recoveries.ts';
import { recoverFrom, requireHealthyEtcd } from '../../support/etcd/cases.ts';
import { memberLines } from '../../support/etcd/operator.ts';
import { openEtcdFixture, recoverEtcd } from '../../support/etcd/recoveries.ts';
import { approve, waitForResult } from '../../support/lab-fixture.ts';
import { retainedPaths } from '../../support/leftovers.ts';
import { labs, useLab } from '../../support/use-lab.ts';

const lab = await useLab(labs.openshift);
const fixture = await openEtcdFixture({ inPlace: true, seenFor: '20s' });
await fixture.startWorker();
after(() => fixture[Symbol.asyncDispose]());

const NODE = 'master-1';
const options = { progress: silentProgress() };

/** While the Machine has the old address, the operator neither removes the stale member nor adds a new one. */
test('an address change is repaired in place, keeping the member and its data, even if the Machine is never updated', async (t) => {
  await requireHealthyEtcd(lab);
  const before = await memberIds();
  const stuck = faultNamed('machine-status-stuck');
  try {
    await stuck.break(lab, NODE, options);
    const { state } = await recoverFrom(t, fixture, {
      fault: 'etcd-address-change',
      node: NODE,
      // machine-approver leaves the serving CSR pending while the Machine has the old address.
      async afterward({ outcome }) {
        assert.equal(outcome.nextRunbook, 'NodeCertificates');
        const next = await startRecovery(fixture.temporal, { cluster: lab.name }, 'NodeCertificates');
        await approve(next);
        assert.equal((await waitForResult(next)).outcome.status, 'healed');
      },
      kept: (paths) => assert.deepEqual(quarantined(paths), [], 'no data was quarantined'),
    });
    const steps = state.steps.map(({ id }) => id);
    assert.ok(steps.includes('update-member'), steps.join());
    assert.ok(!steps.includes('remove-member') && !steps.includes('quarantine'), steps.join());
    assert.deepEqual(await memberIds(), before, 'every member keeps its ID');
  } finally {
    await stuck.healByForce(lab, NODE, options);
  }
});

test('after the repair, the same request is refused and leaves no files behind', async () => {
  await requireHealthyEtcd(lab);
  const { outcome } = await waitForResult(await recoverEtcd(fixture, { node: NODE }), 5 * 60_000);
  assert.equal(outcome.reason, 'EtcdHealthy', outcome.sentence);
  assert.deepEqual(await retainedPaths(lab), []);
});

async function memberIds(): Promise<string[]> {
  return (await memberLines(lab, 'master-0')).map((line) => line.split(', ')[0] ?? '').toSorted();
}

function quarantined(paths: string[]): string[] {
  return paths.filter((path) => path.includes('quarantine-'));
}
