import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ApplicationFailure } from '@temporalio/common';
import { failure } from '../../../../activities/common/failure.ts';
import { newCsr } from '../../../../activities/simulator/kubelet/actions.ts';
import { brokenCluster, nodeIn } from '../../../activities/simulator/state.ts';
import { abort, approve, retry } from '../../support/approvals/commands.ts';
import { untilBlocked, untilFinished } from '../../support/recoveries.ts';
import { serveClusters } from '../../support/served-clusters.ts';

const names = [
  'api-starting',
  'restart-fails',
  'means-refused',
  'no-identity',
  'record-fails',
  'record-waits',
  'second-fault',
  'upgraded',
];

describe('The restart of the kubelet', { concurrency: 4, timeout: 540_000 }, () => {
  const recoveries = serveClusters(names);

  it('is repeated on a retry when its result is unknown, and only a newer CSR is approved', async () => {
    const simulator = recoveries.host(brokenCluster('restart-fails'));
    const { cluster } = simulator;
    simulator.intercept('restartKubelet', async (perform, call) => {
      const report = await perform();
      if (call > 1) return report;
      // While the step is blocked, the kubelet exits, and its next process submits its own CSR.
      cluster.csrs.push(newCsr(cluster, 'master-1'));
      throw failure('NodeScriptFailed', 'the kubelet did not become active in time');
    });
    const recovery = await recoveries.start(cluster);
    await approve(recovery);
    const { blocked } = await untilBlocked(recovery);
    assert.equal(blocked.stepId, 'restart');
    await retry(recovery, 'restart');
    assert.equal((await untilFinished(recovery)).outcome.status, 'healed');
    assert.deepEqual(cluster.effects.slice(2, 5), [
      'restart master-1',
      'restart master-1',
      'approve uid-csr-3',
    ]);
    assert.equal(simulator.calls.filter((name) => name === 'installBootstrapCredential').length, 2);
  });

  it('is repeated with a new credential when the kubelet got no certificate; verification is measured from the first restart', async () => {
    const simulator = recoveries.host(brokenCluster('no-identity'));
    const { cluster } = simulator;
    const since: string[] = [];
    const { verifyKubeletRecovery } = simulator.activities;
    simulator.activities.verifyKubeletRecovery = (input) => {
      since.push(input.since);
      return verifyKubeletRecovery(input);
    };
    simulator.intercept('verifyKubeletRecovery', async (perform, call) => {
      if (call > 1) return await perform();
      throw failure('IdentityMissing', 'its client certificate is missing');
    });
    const recovery = await recoveries.start(cluster);
    await approve(recovery);
    await untilBlocked(recovery);
    const firstStart = nodeIn(cluster, 'master-1').startedAt;
    const soFar = simulator.calls.length;
    await retry(recovery, 'verify');
    assert.equal((await untilFinished(recovery)).outcome.status, 'healed');
    assert.deepEqual(simulator.calls.slice(soFar, soFar + 5), [
      'installBootstrapCredential',
      'observeControlPlane',
      'objectToRestart',
      'recordCsrs',
      'restartKubelet',
    ]);
    assert.notEqual(nodeIn(cluster, 'master-1').startedAt, firstStart);
    assert.deepEqual([...new Set(since)], [firstStart]);
  });

  it('waits for another master’s API server that is still starting, without blocking', async () => {
    const simulator = recoveries.host(brokenCluster('api-starting'));
    simulator.intercept('objectToRestart', async (perform, call) =>
      call > 3 ? await perform() : { because: 'the API server on master-0 is not healthy', passes: true },
    );
    const recovery = await recoveries.start(simulator.cluster);
    await approve(recovery);
    assert.equal((await untilFinished(recovery)).outcome.status, 'healed');
    assert.equal(simulator.calls.filter((name) => name === 'objectToRestart').length, 4);
  });

  it('is not done if another master fails while the run waits for systemd to start the kubelet', async () => {
    const simulator = recoveries.host(brokenCluster('record-waits'));
    simulator.before('readPolicy', 2, ({ policy }) => {
      policy.reobserveEveryMs = 100;
    });
    simulator.intercept('recordCsrs', async () => ({ uids: [], at: '', waited: true }));
    simulator.intercept('objectToRestart', async (perform) =>
      simulator.calls.includes('recordCsrs') ? { because: 'master-0 has failed' } : await perform(),
    );
    const recovery = await recoveries.start(simulator.cluster);
    await approve(recovery);
    const { blocked } = await untilBlocked(recovery);
    assert.match(blocked.error, /master-0 has failed/);
    assert.ok(!simulator.calls.includes('restartKubelet'));
    await abort(recovery);
    assert.equal((await untilFinished(recovery)).outcome.status, 'aborted');
  });

  it('can be aborted after a failure just before it', async () => {
    const simulator = recoveries.host(brokenCluster('record-fails'));
    simulator.fail('recordCsrs', 'ApiForbidden');
    const recovery = await recoveries.start(simulator.cluster);
    await approve(recovery);
    const { blocked } = await untilBlocked(recovery);
    assert.equal(blocked.stepId, 'restart');
    assert.deepEqual(blocked.choices, ['retry', 'abort']);
    await abort(recovery);
    assert.equal((await untilFinished(recovery)).outcome.status, 'aborted');
    assert.ok(!simulator.cluster.effects.includes('restart master-1'));
  });

  it('counts as not started when the node refuses it, and can be aborted', async () => {
    const simulator = recoveries.host(brokenCluster('means-refused'));
    simulator.intercept('restartKubelet', () => {
      const message = 'the API does not accept /etc/kubernetes/kubeconfig: Unauthorized';
      throw ApplicationFailure.nonRetryable(message, 'PreconditionFailed', { unbegun: true });
    });
    const recovery = await recoveries.start(simulator.cluster);
    await approve(recovery);
    const { blocked, steps } = await untilBlocked(recovery);
    assert.equal(steps.find(({ id }) => id === 'restart')?.state, 'blocked');
    assert.deepEqual(blocked.choices, ['retry', 'abort']);
    await abort(recovery);
    assert.equal((await untilFinished(recovery)).outcome.status, 'aborted');
    assert.ok(simulator.cluster.effects.includes('restore master-1'), simulator.cluster.effects.join(', '));
  });

  it('is not done by a worker that was upgraded since approval, but by one of the approved version', async () => {
    const simulator = recoveries.host(brokenCluster('upgraded'));
    const { cluster } = simulator;
    const { scripts } = cluster;
    simulator.before('recordCsrs', 1, () => {
      cluster.scripts = { ...scripts, 'restart-kubelet.sh': '00'.repeat(32) };
    });
    const recovery = await recoveries.start(cluster);
    await approve(recovery);
    const { blocked } = await untilBlocked(recovery);
    assert.equal(blocked.errorType, 'PreconditionFailed');
    assert.ok(!cluster.effects.includes('restart master-1'));

    cluster.scripts = scripts;
    await retry(recovery, 'restart');
    assert.equal((await untilFinished(recovery)).outcome.status, 'healed');
  });

  it('waits for a decision while another master is unhealthy', async () => {
    const simulator = recoveries.host(brokenCluster('second-fault'));
    const { cluster } = simulator;
    simulator.before('installBootstrapCredential', 1, () => {
      nodeIn(cluster, 'master-2').etcdHealthy = false;
    });
    simulator.before('readPolicy', 2, ({ policy }) => {
      policy.reobserveEveryMs = 100;
    });
    const recovery = await recoveries.start(cluster);
    await approve(recovery);
    const { blocked } = await untilBlocked(recovery);
    assert.equal(blocked.stepId, 'restart');
    assert.equal(blocked.errorType, 'PreconditionFailed');
    assert.match(blocked.error, /etcd member on master-2/);
    assert.deepEqual(blocked.choices, ['retry', 'abort']);
    assert.ok(!simulator.calls.includes('recordCsrs'));

    nodeIn(cluster, 'master-2').etcdHealthy = true;
    await retry(recovery, 'restart');
    assert.equal((await untilFinished(recovery)).outcome.status, 'healed');
  });
});
