import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ApplicationFailure } from '@temporalio/common';
import { overridesOf } from '../../../../activities/simulator/etcd/operator.ts';
import {
  changeMemberAddress,
  damageMemberData,
  etcdMasterIn,
  healthyEtcd,
} from '../../../activities/simulator/etcd/state.ts';
import { abort, resolveStep } from '../../support/approvals/commands.ts';
import { until } from '../../support/processes.ts';
import { recordHistory } from '../../support/record-history.ts';
import { untilBlocked, untilFinished } from '../../support/recoveries.ts';
import { serveClusters } from '../../support/served-clusters.ts';
import { approvedRun } from './approved-run.ts';

const stop = { by: 'grace', reason: 'not tonight' };

describe('Aborting EtcdRecovery', { concurrency: 4, timeout: 540_000 }, () => {
  const recoveries = serveClusters([
    'etcd-aborted-before',
    'etcd-aborted-after',
    'etcd-aborted-unsure',
    'etcd-aborted-waiting',
  ]);

  it('before the removal, everything is rolled back, even a partially failed step; only the snapshot and the abort marker remain', async () => {
    const cluster = damageMemberData(healthyEtcd('etcd-aborted-before'), 'corrupt');
    const { recovery } = await approvedRun(recoveries, cluster, (simulator) =>
      simulator.intercept('quarantineEtcd', async (perform) => {
        await perform();
        throw ApplicationFailure.nonRetryable('the manifest could not be restored', 'NodeScriptFailed');
      }),
    );
    await untilBlocked(recovery);
    assert.equal(etcdMasterIn(cluster, 'master-2').data, 'aside');
    await resolveStep(recovery, { ...stop, stepId: 'quarantine', action: 'abort' });
    const { outcome, state } = await untilFinished(recovery);
    assert.equal(outcome.status, 'aborted');
    assert.equal(etcdMasterIn(cluster, 'master-2').data, 'corrupt');
    assert.ok(!cluster.effects.some((effect) => effect.startsWith('remove')));
    assert.deepEqual(cluster.model.paused, [{ name: 'masters' }]);
    assert.deepEqual(
      state.kept?.map((one) => one.includes('quarantine')),
      [false, false, false],
    );
    assert.match(state.kept?.[2] ?? '', /^\/var\/lib\/etcd-recovery\/\S+ on master-2: a marker/);
    await recordHistory(recovery, 'etcd-aborted-before-removal');
  });

  it('when the removal may have happened, the data is not restored', async () => {
    const cluster = damageMemberData(healthyEtcd('etcd-aborted-unsure'), 'corrupt');
    const { recovery } = await approvedRun(recoveries, cluster, (simulator) =>
      simulator.fail('removeMember', 'ApiForbidden'),
    );
    await untilBlocked(recovery);
    await resolveStep(recovery, { ...stop, stepId: 'remove-member', action: 'abort' });
    const { outcome, state } = await untilFinished(recovery);
    assert.equal(outcome.status, 'aborted');
    assert.equal(etcdMasterIn(cluster, 'master-2').data, 'aside');
    assert.deepEqual(cluster.model.paused, [{ name: 'masters' }]);
    assert.ok(state.kept?.some((one) => one.includes('quarantine')));
  });

  it('after the removal, override and remediators are restored, the quarantined data stays, and the run reports the remaining work', async () => {
    const cluster = damageMemberData(healthyEtcd('etcd-aborted-after'), 'corrupt');
    cluster.model.lag.join = 1_000;
    const { recovery } = await approvedRun(recoveries, cluster);
    const { blocked } = await untilBlocked(recovery);
    assert.equal(blocked.stepId, 'await-voter');
    assert.ok(blocked.choices.includes('abort'));
    await abort(recovery, { by: 'ada', reason: 'the disk is replaced first' });
    const { outcome, report } = await recovery.result();
    assert.equal(outcome.status, 'aborted');
    assert.match(outcome.handOver ?? '', /Still to do: Wait .*member on master-2[;.]/);
    assert.equal(etcdMasterIn(cluster, 'master-2').data, 'aside');
    assert.ok(!cluster.effects.some((effect) => effect.startsWith('restore')), String(cluster.effects));
    assert.deepEqual(cluster.model.paused, [{ name: 'masters' }]);
    assert.equal(overridesOf(cluster), undefined);
    assert.match(report, /quarantine-.* on master-2/);
    await recordHistory(recovery, 'etcd-aborted-after-removal');
  });

  it('during the wait for the new revision, the run ends immediately and the override is reverted', async () => {
    const cluster = changeMemberAddress(healthyEtcd('etcd-aborted-waiting'));
    const { promise: never, resolve: release } = Promise.withResolvers<void>();
    const { simulator, recovery } = await approvedRun(recoveries, cluster, (one) =>
      one.intercept('awaitEtcd', async (perform, call) => {
        if (call === 1) await never;
        return await perform();
      }),
    );
    await until(() => simulator.calls.includes('awaitEtcd'));
    await abort(recovery);
    const { outcome } = await untilFinished(recovery);
    release();
    assert.equal(outcome.status, 'aborted', outcome.sentence);
    assert.equal(overridesOf(cluster), undefined);
    assert.deepEqual(cluster.model.paused, [{ name: 'masters' }]);
    assert.ok(cluster.effects.includes('put back etcd-unsafe-override'), String(cluster.effects));
  });
});
