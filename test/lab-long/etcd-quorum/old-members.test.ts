import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { guardWorkflowId } from '../../../domain/runbooks/etcd-quorum-restore/plan/parameters.ts';
import { eraseData } from '../../../lab/faults/shared/data-backup.ts';
import { powerOff, powerOn } from '../../../lab/faults/shared/power.ts';
import { waitUntil } from '../../../lab/host/wait.ts';
import { startWriter } from '../../lab/support/writer.ts';
import { assertWhole } from '../support/etcd-health.ts';
import { watchClusters } from './support/clusters.ts';
import { openNight } from './support/night.ts';

const night = await openNight('quoold', '10.73.0', 'main');
const { lab, stage } = night;
await stage.startWorker();
const timeout = 25 * 60_000;

/** Restores without these masters, and then switches them on with their old data. */
async function restoreWithout(t: TestContext, silent: string[]): Promise<void> {
  const pins = await night.approve(t);
  assert.deepEqual(pins.silent, silent);
  await night.ends(t, 'owed');
  using clusters = watchClusters(lab);
  const writer = await startWriter(lab);
  t.after(() => writer.stop());
  await powerOn(lab, silent);
  const told = await stage.temporal.client.workflow.getHandle(guardWorkflowId(lab.name, pins.runId)).result();
  t.diagnostic(told.join(' '));
  // The operator restarts the members meanwhile.
  await waitUntil('one cluster of three', () => assertWhole(lab).then(() => true), { withinMs: 300_000 });
  assert.equal((await clusters.finish()).length, 1);
  const { acknowledged, lost } = await writer.finish();
  t.diagnostic(`${acknowledged} writes were acknowledged`);
  assert.deepEqual([acknowledged > 0, lost], [true, []]);
}

test(
  'two masters that were said to be off come back with their old data, and do no harm',
  { timeout },
  async (t) => {
    await powerOff(lab, ['master-1', 'master-2']);
    await night.recover();
    await night.ends(t, 'MastersSilent');
    await night.recover('--off=master-1,master-2');
    await restoreWithout(t, ['master-1', 'master-2']);
  },
);

test('one silent master comes back with its old data, and does no harm', { timeout }, async (t) => {
  await powerOff(lab, ['master-1', 'master-2']);
  await eraseData(lab, 'master-2');
  await powerOn(lab, ['master-2']);
  await night.recover();
  await restoreWithout(t, ['master-1']);
});
