import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { MockActivityEnvironment } from '@temporalio/testing';
import { isRecoveryOver } from '../../../../activities/engine/temporal/run-over.ts';
import { nodeRunId } from '../../../../domain/run/run.ts';
import { damageMemberData, healthyEtcd, type TestEtcd } from '../../../activities/simulator/etcd/state.ts';
import { approve } from '../../support/approvals/commands.ts';
import { firstTask, reset } from '../../support/approvals/resets.ts';
import { untilBlocked, untilFinished } from '../../support/recoveries.ts';
import { serveClusters } from '../../support/served-clusters.ts';

const names = ['pauses-terminated', 'pauses-reset'];

describe('Remediators that EtcdRecovery has paused', { concurrency: 2, timeout: 600_000 }, () => {
  const recoveries = serveClusters(names);

  /** A run that has paused the remediators and is blocked at its next step. */
  async function paused(cluster: TestEtcd) {
    const simulator = recoveries.host(cluster);
    simulator.fail('removeMember', 'ApiForbidden');
    const recovery = await recoveries.startEtcd(cluster);
    await approve(recovery);
    await untilBlocked(recovery);
    const id = nodeRunId(recovery.firstExecutionRunId);
    assert.deepEqual(cluster.model.paused, [{ name: 'masters', by: id }]);
    return { recovery, id };
  }

  /** Calls `isRecoveryOver` in an activity context. */
  function isOver(cluster: string, run: string): Promise<boolean> {
    const environment = new MockActivityEnvironment({}, { client: recoveries.temporal.client });
    return environment.run(isRecoveryOver, cluster, run);
  }

  it('are resumed by the next run if the run that paused them was terminated, and not while it is open', async () => {
    const cluster = damageMemberData(healthyEtcd('pauses-terminated'), 'lost');
    assert.equal(await isOver(cluster.name, '0123456789ab'), false, 'no run is known');
    const { recovery, id } = await paused(cluster);
    assert.equal(await isOver(cluster.name, id), false);
    assert.equal(
      await isOver(cluster.name, '0123456789ab'),
      false,
      'the run may be open on another Temporal server',
    );
    await recovery.terminate('a person');
    assert.equal(await isOver(cluster.name, id), true);

    const next = await recoveries.startEtcd(cluster);
    await approve(next);
    const { outcome, report } = await untilFinished(next);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.match(report, new RegExp(`paused by run ${id}; taken over if that run has finished`));
    assert.deepEqual(cluster.model.paused, [{ name: 'masters' }]);
  });

  it('are resumed after a reset to before the pause', async () => {
    const cluster = damageMemberData(healthyEtcd('pauses-reset'), 'lost');
    const { recovery } = await paused(cluster);
    const again = await reset(recoveries, recovery, firstTask);
    await approve(again);
    const { outcome } = await untilFinished(again);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.deepEqual(cluster.model.paused, [{ name: 'masters' }]);
  });
});
