import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { guardWorkflowId } from '../../../../domain/runbooks/etcd-quorum-restore/plan/parameters.ts';
import { eraseData } from '../../../../lab/faults/etcd/outage.ts';
import { powerOff, powerOn } from '../../../../lab/faults/shared/power.ts';
import { waitUntil } from '../../../../lab/host/wait.ts';
import { watchClusters } from '../../support/etcd/clusters.ts';
import { assertEtcdHealthy } from '../../support/etcd/health.ts';
import { openRestoreFixture } from '../../support/etcd/restore-fixture.ts';
import { exclusive, labs } from '../../support/use-lab.ts';
import { startWriter } from '../../support/writer.ts';

const restore = await openRestoreFixture(exclusive(labs.openshift));
const { lab, fixture } = restore;
await fixture.startWorker();
const timeout = 25 * 60_000;

/** Restores without these masters, then powers them on with their old data. */
async function restoreWithout(t: TestContext, unreachable: string[]): Promise<void> {
  const params = await restore.approve(t);
  assert.deepEqual(params.silent, unreachable);
  await restore.expectOutcome(t, 'owed');
  using clusters = watchClusters(lab);
  const writer = await startWriter(lab);
  t.after(() => writer.stop());
  await powerOn(lab, unreachable);
  const messages = await fixture.temporal.client.workflow
    .getHandle(guardWorkflowId(lab.name, params.runId))
    .result();
  t.diagnostic(messages.join(' '));
  // The operator restarts the members in the meantime.
  await waitUntil('one cluster of three', () => assertEtcdHealthy(lab).then(() => true), {
    withinMs: 300_000,
  });
  assert.equal((await clusters.finish()).length, 1);
  const { acknowledged, lost } = await writer.finish();
  t.diagnostic(`${acknowledged} writes were acknowledged`);
  assert.deepEqual([acknowledged > 0, lost], [true, []]);
}

test(
  'two masters declared off return with their old data without harming the cluster',
  { timeout },
  async (t) => {
    await powerOff(lab, ['master-1', 'master-2']);
    await restore.recover();
    await restore.expectOutcome(t, 'MastersSilent');
    await restore.recover('--off=master-1,master-2');
    await restoreWithout(t, ['master-1', 'master-2']);
  },
);

test(
  'an unreachable master returns with its old data without harming the cluster',
  { timeout },
  async (t) => {
    await powerOff(lab, ['master-1', 'master-2']);
    await eraseData(lab, 'master-2');
    await powerOn(lab, ['master-2']);
    await restore.recover();
    await restoreWithout(t, ['master-1']);
  },
);
