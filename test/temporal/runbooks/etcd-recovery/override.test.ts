import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ApplicationFailure } from '@temporalio/common';
import { overridesOf } from '../../../../activities/simulator/etcd/operator.ts';
import { changeMemberAddress, healthyEtcd } from '../../../activities/simulator/etcd/state.ts';
import { retry } from '../../support/approvals/commands.ts';
import { untilBlocked, untilFinished } from '../../support/recoveries.ts';
import { serveClusters } from '../../support/served-clusters.ts';
import { approvedRun, finishedRun } from './approved-run.ts';

describe('The override that EtcdRecovery sets for the operator', { concurrency: 4, timeout: 540_000 }, () => {
  const recoveries = serveClusters([
    'etcd-foreign-override',
    'etcd-override-window',
    'etcd-second-act',
    'etcd-override-fails',
  ]);

  it('leaves other unsupportedConfigOverrides unchanged', async () => {
    const cluster = changeMemberAddress(healthyEtcd('etcd-foreign-override'));
    const theirs = { controlPlane: { foo: 1 } };
    (cluster.etcdObject as { spec: object }).spec = { unsupportedConfigOverrides: theirs };
    const { outcome } = await finishedRun(recoveries, cluster);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.deepEqual(overridesOf(cluster), theirs);
  });

  it('stays set until the new revision exists, not until the rollout ends', async () => {
    const cluster = changeMemberAddress(healthyEtcd('etcd-override-window'));
    cluster.model.lag = { ...cluster.model.lag, revision: 8, installer: 12 };
    const { outcome } = await finishedRun(recoveries, cluster);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    const at = (effect: string) => cluster.effects.indexOf(effect);
    assert.ok(at('set etcd-unsafe-override') < at('operator: revision 3'));
    assert.ok(at('operator: revision 3') < at('put back etcd-unsafe-override'));
    assert.ok(at('put back etcd-unsafe-override') < at('operator: add a000000000000001'));
  });

  it('is reverted and set again when a pause delays its second action, and its step then completes', async () => {
    const cluster = changeMemberAddress(healthyEtcd('etcd-second-act'));
    cluster.model.lag.revision = 10;
    let attempts = 0;
    const { recovery } = await approvedRun(recoveries, cluster, (simulator) =>
      simulator.intercept('forceRedeployment', (perform) => {
        if (attempts++ > 0) return perform();
        throw ApplicationFailure.nonRetryable('recoveries are paused', 'BrakeOn', { unbegun: true });
      }),
    );
    const { outcome, state } = await untilFinished(recovery);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.equal(attempts, 2);
    assert.equal(state.steps.find(({ id }) => id === 'override-lease')?.state, 'done');
    assert.equal(cluster.effects.filter((effect) => effect.startsWith('put back')).length, 2);
  });

  it('is reverted if no revision is created, and the step blocks', async () => {
    const cluster = changeMemberAddress(healthyEtcd('etcd-override-fails'));
    cluster.model.lag.revision = 100_000;
    const other = { ...(overridesOf(cluster) as object), theirs: { kept: 'byte for byte' } };
    (cluster.etcdObject as { spec: object }).spec = { unsupportedConfigOverrides: other };
    const { recovery } = await approvedRun(recoveries, cluster);
    const { blocked } = await untilBlocked(recovery);
    assert.deepEqual([blocked.stepId, blocked.errorType], ['override-lease', 'NotYetHealthy']);
    assert.deepEqual(overridesOf(cluster), other);
    cluster.model.lag.revision = 1;
    await retry(recovery, 'override-lease');
    const { outcome } = await untilFinished(recovery);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.deepEqual(overridesOf(cluster), other);
    assert.equal(cluster.effects.filter((effect) => effect.startsWith('remove')).length, 1);
  });
});
