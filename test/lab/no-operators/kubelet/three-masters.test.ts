import assert from 'node:assert/strict';
import { test } from 'node:test';
import { strategyOf } from '../../../../domain/runbooks/kubelet-auth-recovery/strategies/strategy.ts';
import { notReady } from '../../../../lab/cluster/api/health.ts';
import { faultNamed } from '../../../../lab/faults/index.ts';
import { waitUntil } from '../../../../lab/host/wait.ts';
import { silentProgress } from '../../../../lib/progress.ts';
import { startRecovery } from '../../../temporal/support/recoveries.ts';
import { requireHealthy } from '../../faults/broken.ts';
import { assertHealthyAndClean } from '../../support/checks/end-state.ts';
import { captureBaseline, faultsOf } from '../../support/checks/node-checks.ts';
import { etcdLeader } from '../../support/etcd-leader.ts';
import { approveAll, useFixture } from '../../support/kubelet-lab.ts';
import { waitForResult } from '../../support/lab-fixture.ts';
import { labs } from '../../support/use-lab.ts';
import { startWriter } from '../../support/writer.ts';

const options = { progress: silentProgress() };
/** Each run observes three masters several times, which is slow on a busy machine. */
const TIMEOUT_MS = 10 * 60_000;
const fixture = await useFixture(labs['no-operators']);
const { lab } = fixture;
await fixture.startWorker();

test('all three kubelet certificates expired: consecutive runs recover the masters, and no etcd write fails', async (t) => {
  await requireHealthy(lab);
  const healthy = Object.fromEntries(
    await Promise.all(
      lab.masters.map(async (master) => [master, await captureBaseline(lab, master)] as const),
    ),
  );
  const fault = faultNamed('all-masters-expired');
  const leader = await etcdLeader(lab);
  const writer = await startWriter(lab);
  t.after(() => writer.stop());
  const order: string[] = [];
  const strategies: string[] = [];
  try {
    await fault.break(lab, 'master-0', { ...options, untilNodeNotReady: true });
    const startedAt = Date.now();
    for (const _ of lab.masters) {
      // No node is specified, so the runbook selects the next one.
      const recovery = await startRecovery(fixture.temporal, { cluster: lab.name });
      const { plan, at } = await approveAll(recovery);
      order.push(plan.target);
      strategies.push(strategyOf(plan.pins));
      const { outcome } = await waitForResult(recovery, TIMEOUT_MS);
      assert.equal(outcome.status, 'healed', outcome.sentence);
      const before = healthy[plan.target];
      assert.ok(before);
      assert.deepEqual(await faultsOf(lab, plan.target, before, at), [], plan.target);
    }
    t.diagnostic(
      `order ${order.join(', ')} by ${strategies.join(', ')}: ${((Date.now() - startedAt) / 1000).toFixed(0)} s`,
    );
    assert.deepEqual(
      order.toSorted((a, b) => a.localeCompare(b)),
      [...lab.masters],
    );
    await waitUntil('three Nodes Ready', () => notReady(lab.api, lab.masters), { withinMs: 60_000 });
  } finally {
    await fault.healByForce(lab, 'master-0', options);
  }
  const { acknowledged, failed, lost } = await writer.finish();
  t.diagnostic(`the writer: ${acknowledged} writes acknowledged, ${failed.length} failed`);
  assert.deepEqual({ failed, lost }, { failed: [], lost: [] });
  assert.ok(acknowledged > 200, `only ${acknowledged} writes were acknowledged, too few to detect a problem`);
  assert.equal(await etcdLeader(lab), leader, 'etcd has the same leader');
  await assertHealthyAndClean(fixture);
});
