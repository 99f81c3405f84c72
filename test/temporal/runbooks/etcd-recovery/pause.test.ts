import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { WorkflowHandle } from '@temporalio/client';
import {
  damageMemberData,
  etcdMasterIn,
  healthyEtcd,
  type TestEtcd,
} from '../../../activities/simulator/etcd/state.ts';
import { approve } from '../../support/approvals/commands.ts';
import { pause, resume } from '../../support/approvals/pauses.ts';
import { untilFinished, untilState } from '../../support/recoveries.ts';
import { serveClusters } from '../../support/served-clusters.ts';

const names = ['old-look-well', 'old-look-ill'];

describe('EtcdRecovery after a pause just before the removal', { concurrency: 2, timeout: 540_000 }, () => {
  const recoveries = serveClusters(names);

  /** Pauses between the last preflight check and the removal, runs `whilePaused`, then resumes. */
  async function resumedAfter(cluster: TestEtcd, whilePaused: () => void) {
    const simulator = recoveries.host(cluster);
    let pauseHandle: WorkflowHandle | undefined;
    simulator.intercept('observeEtcd', async (perform) => {
      const seen = await perform();
      if (!pauseHandle && simulator.calls.includes('pauseRemediators'))
        pauseHandle = await pause(recoveries, cluster.name);
      return seen;
    });
    const recovery = await recoveries.startEtcd(cluster);
    await approve(recovery);
    await untilState(recovery, ({ paused }) => paused !== undefined);
    assert.ok(!cluster.effects.some((effect) => effect.startsWith('remove')), String(cluster.effects));
    const checksBefore = simulator.calls.filter((name) => name === 'objectToMemberChange').length;
    whilePaused();
    await resume(pauseHandle!);
    const { outcome } = await untilFinished(recovery);
    const more = simulator.calls.filter((name) => name === 'objectToMemberChange').length - checksBefore;
    return { outcome, more };
  }

  it('rechecks the cluster, and then removes the member', async () => {
    const cluster = damageMemberData(healthyEtcd('old-look-well'), 'lost');
    const { outcome, more } = await resumedAfter(cluster, () => undefined);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.ok(more >= 1, 'the preflight check ran again');
    assert.equal(cluster.effects.filter((effect) => effect.startsWith('remove')).length, 1);
  });

  it('removes no member when another member has failed in the meantime', async () => {
    const cluster = damageMemberData(healthyEtcd('old-look-ill'), 'lost');
    const { outcome } = await resumedAfter(cluster, () => {
      etcdMasterIn(cluster, 'master-1').stopped = true;
    });
    assert.equal(outcome.reason, 'QuorumLost', outcome.sentence);
    assert.ok(!cluster.effects.some((effect) => effect.startsWith('remove')), String(cluster.effects));
    assert.deepEqual(cluster.model.paused, [{ name: 'masters' }]);
  });
});
