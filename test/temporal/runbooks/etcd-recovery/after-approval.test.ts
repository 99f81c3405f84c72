import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ApplicationFailure } from '@temporalio/common';
import {
  changeMemberAddress,
  damageMemberData,
  etcdMasterIn,
  healthyEtcd,
} from '../../../activities/simulator/etcd/state.ts';
import { retry } from '../../support/approvals/commands.ts';
import { until } from '../../support/processes.ts';
import { recordHistory } from '../../support/record-history.ts';
import { untilBlocked, untilFinished, untilState } from '../../support/recoveries.ts';
import { serveClusters } from '../../support/served-clusters.ts';
import { approvedRun, finishedRun } from './approved-run.ts';

const names = [
  'etcd-blocked',
  'etcd-reply-lost',
  'etcd-withdrawn',
  'etcd-gone-meanwhile',
  'etcd-bad-snapshot',
  'etcd-delayed-snapshot',
  'etcd-half-snapshot',
  'etcd-machine',
  'etcd-raced',
  'etcd-cut-off',
  'etcd-unproved',
];

describe('EtcdRecovery after approval', { concurrency: 4, timeout: 600_000 }, () => {
  const recoveries = serveClusters(names);

  it('continues at the blocked step once the reported error is fixed', async () => {
    const cluster = changeMemberAddress(healthyEtcd('etcd-blocked'));
    const { recovery } = await approvedRun(recoveries, cluster, (simulator) =>
      simulator.fail('takeSnapshot', 'NodeScriptFailed'),
    );
    const { blocked } = await untilBlocked(recovery);
    assert.equal(blocked.stepId, 'snapshot');
    await retry(recovery, 'snapshot');
    const { outcome } = await untilFinished(recovery);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    await recordHistory(recovery, 'etcd-blocked-then-retried');
  });

  it('removes the member once, even when the reply of the removal is lost', async () => {
    const cluster = changeMemberAddress(healthyEtcd('etcd-reply-lost'));
    const { recovery } = await approvedRun(recoveries, cluster, (simulator) =>
      simulator.intercept('removeMember', async (perform, call) => {
        const reply = await perform();
        if (call === 1) throw ApplicationFailure.retryable('the connection was cut', 'OutcomeUnknown');
        return reply;
      }),
    );
    const { outcome } = await untilFinished(recovery);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.equal(cluster.effects.filter((effect) => effect.startsWith('remove')).length, 1);
  });

  it('removes nothing and resumes the remediators when a second member fails', async () => {
    const cluster = damageMemberData(healthyEtcd('etcd-withdrawn'));
    const { recovery } = await approvedRun(recoveries, cluster, (simulator) =>
      simulator.before('pauseRemediators', 1, () => {
        etcdMasterIn(cluster, 'master-1').stopped = true;
      }),
    );
    const { outcome } = await untilFinished(recovery);
    assert.equal(outcome.status, 'refused');
    assert.equal(outcome.reason, 'QuorumLost');
    assert.match(
      outcome.sentence,
      /not rolled back: snapshot, copy-off-node\. Rolled back: pause-remediators/,
    );
    assert.deepEqual(cluster.model.paused, [{ name: 'masters' }]);
    assert.ok(!cluster.effects.some((effect) => effect.startsWith('remove')));
    await recordHistory(recovery, 'etcd-withdrawn');
  });

  it('ends as resolved when the member comes back', async () => {
    const cluster = damageMemberData(healthyEtcd('etcd-gone-meanwhile'));
    const { recovery } = await approvedRun(recoveries, cluster, (simulator) =>
      simulator.before('pauseRemediators', 1, () => {
        etcdMasterIn(cluster, 'master-2').data = 'sound';
      }),
    );
    const { outcome } = await untilFinished(recovery);
    assert.equal(outcome.status, 'resolved', outcome.sentence);
    assert.deepEqual(cluster.model.paused, [{ name: 'masters' }]);
    assert.ok(!cluster.effects.some((effect) => effect.startsWith('remove')));
  });

  it('ends as refused, with nothing changed, when snapshot verification fails', async () => {
    const cluster = changeMemberAddress(healthyEtcd('etcd-bad-snapshot'));
    const { recovery } = await approvedRun(recoveries, cluster, (simulator) =>
      simulator.fail('takeSnapshot', 'SnapshotNotVerified'),
    );
    const { outcome } = await untilFinished(recovery);
    assert.equal(outcome.reason, 'SnapshotNotVerified');
    assert.deepEqual(cluster.effects, []);
  });

  it('ends as refused in the same way when a pause has first delayed the snapshot several times', async () => {
    const cluster = changeMemberAddress(healthyEtcd('etcd-delayed-snapshot'));
    const { recovery } = await approvedRun(recoveries, cluster, (simulator) => {
      simulator.fail('takeSnapshot', 'SnapshotNotVerified', 10);
      simulator.fail('takeSnapshot', 'BrakeOn', 3);
    });
    const { outcome } = await untilFinished(recovery);
    assert.equal(outcome.reason, 'SnapshotNotVerified', outcome.sentence);
  });

  it('reconnects if the connection drops during a wait, and repeats no action', async () => {
    const cluster = changeMemberAddress(healthyEtcd('etcd-cut-off'));
    const { outcome } = await finishedRun(recoveries, cluster, (simulator) => {
      simulator.fail('awaitEtcd', 'ApiUnreachable', 2);
      simulator.fail('readEtcdGate', 'ApiUnreachable', 1);
    });
    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.equal(cluster.effects.filter((effect) => effect.startsWith('remove')).length, 1);
  });

  it('blocks and does not report recovery if the new member cannot be verified', async () => {
    const cluster = changeMemberAddress(healthyEtcd('etcd-unproved'));
    const running = finishedRun(recoveries, cluster, (simulator) =>
      simulator.before('resumeRemediators', 1, () => assert.fail('nothing was verified')),
    );
    cluster.model.lag.join = 100_000;
    await assert.rejects(running, /blocked at await-voter/);
    assert.ok(!cluster.effects.includes('resume masters'));
  });

  it('reports where an incomplete snapshot may remain as soon as the snapshot starts', async () => {
    const cluster = changeMemberAddress(healthyEtcd('etcd-half-snapshot'));
    const { promise: never, resolve: release } = Promise.withResolvers<void>();
    const { simulator, recovery } = await approvedRun(recoveries, cluster, (one) =>
      one.intercept('takeSnapshot', () => never),
    );
    await until(() => simulator.calls.includes('takeSnapshot'));
    const { kept } = await untilState(recovery, (state) => state.kept !== undefined);
    assert.match(
      kept?.join() ?? '',
      /\/var\/lib\/etcd-recovery\/\w+ on master-0: an incomplete .*\/var\/lib\/etcd\/\.cpr-snapshot-/,
    );
    await recovery.terminate('a test');
    release();
  });

  it('blocks and reports why when the Machine keeps the old address after the removal', async () => {
    const cluster = changeMemberAddress(healthyEtcd('etcd-machine'));
    const { recovery } = await approvedRun(recoveries, cluster, (simulator) =>
      simulator.before('removeMember', 1, () => {
        cluster.model.lag.machine = 'never';
        etcdMasterIn(cluster, 'master-2').machine = '10.78.0.13';
      }),
    );
    const { blocked } = await untilBlocked(recovery);
    assert.deepEqual([blocked.stepId, blocked.errorType], ['await-voter', 'MachineNotFollowing']);
    assert.match(blocked.advice, /Machine status/);
    cluster.model.lag.machine = 0;
    await retry(recovery, 'await-voter');
    assert.equal((await untilFinished(recovery)).outcome.status, 'healed');
  });

  it('removes nothing when the operator has just removed the member, and continues', async () => {
    const cluster = changeMemberAddress(healthyEtcd('etcd-raced'));
    const { recovery } = await approvedRun(recoveries, cluster, (simulator) =>
      simulator.before('pauseRemediators', 1, () => {
        cluster.model.members.pop();
      }),
    );
    const { outcome, state } = await untilFinished(recovery);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.equal(state.steps.find(({ id }) => id === 'remove-member')?.state, 'already-so');
    assert.ok(!cluster.effects.some((effect) => effect.startsWith('remove')));
  });
});
