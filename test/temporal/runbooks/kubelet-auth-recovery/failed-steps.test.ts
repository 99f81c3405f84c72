import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ApplicationFailure } from '@temporalio/common';
import { newCsr } from '../../../../activities/simulator/kubelet/actions.ts';
import { brokenCluster } from '../../../activities/simulator/state.ts';
import { approve, retry } from '../../support/approvals/commands.ts';
import { recordHistory } from '../../support/record-history.ts';
import { untilBlocked, untilFinished } from '../../support/recoveries.ts';
import { serveClusters } from '../../support/served-clusters.ts';

const names = ['blocked', 'two-csrs', 'no-csr', 'lost-reply'];

describe('A failed step of KubeletAuthRecovery', { concurrency: 4, timeout: 540_000 }, () => {
  const recoveries = serveClusters(names);

  it('blocks the run, and a retry continues at exactly that step', async () => {
    const simulator = recoveries.host(brokenCluster('blocked'));
    simulator.fail('installDurableBootstrap', 'NodeScriptFailed');
    const recovery = await recoveries.start(simulator.cluster);
    await approve(recovery);
    const { blocked, steps } = await untilBlocked(recovery);
    assert.equal(blocked.stepId, 'graduate');
    assert.equal(blocked.errorType, 'NodeScriptFailed');
    assert.deepEqual(blocked.choices, ['retry']);
    assert.equal(steps.find((step) => step.id === 'graduate')?.state, 'blocked');

    const soFar = simulator.calls.length;
    await retry(recovery, 'graduate');
    assert.equal((await untilFinished(recovery)).outcome.status, 'healed');
    assert.deepEqual(simulator.calls.slice(soFar), [
      'installDurableBootstrap',
      'verifyKubeletRecovery',
      'concludeRun',
      'observeControlPlane',
      'diagnoseObservation',
    ]);
    await recordHistory(recovery, 'blocked-then-retried');
  });

  it('that found two matching CSRs restarts the kubelet on a retry and approves the newest', async () => {
    const simulator = recoveries.host(brokenCluster('two-csrs'));
    const { cluster } = simulator;
    simulator.before('approveKubeletCsr', 1, () => {
      cluster.csrs.push(newCsr(cluster, 'master-1'));
    });
    const recovery = await recoveries.start(cluster);
    await approve(recovery);
    const { blocked } = await untilBlocked(recovery);
    assert.equal(blocked.errorType, 'TwoMatchingCsrs');
    assert.match(blocked.advice, /restarts the kubelet again/);
    assert.ok(!cluster.effects.some((effect) => effect.startsWith('approve')));

    await retry(recovery, 'approve-csr');
    assert.equal((await untilFinished(recovery)).outcome.status, 'healed');
    assert.deepEqual(cluster.effects.slice(2), [
      'restart master-1',
      'restart master-1',
      'approve uid-csr-3',
      'graduate master-1',
    ]);
  });

  it('that timed out waiting for a CSR renews the credential on a retry', async () => {
    const simulator = recoveries.host(brokenCluster('no-csr'));
    const { cluster } = simulator;
    simulator.intercept('approveKubeletCsr', async (perform, call) => {
      if (call > 1) return await perform();
      throw ApplicationFailure.nonRetryable('no CSR appeared', 'CsrNotYetThere');
    });
    const recovery = await recoveries.start(cluster);
    await approve(recovery);
    await untilBlocked(recovery);
    const soFar = simulator.calls.length;
    await retry(recovery, 'approve-csr');
    assert.equal((await untilFinished(recovery)).outcome.status, 'healed');
    assert.deepEqual(simulator.calls.slice(soFar, soFar + 6), [
      'installBootstrapCredential',
      'observeControlPlane',
      'objectToRestart',
      'recordCsrs',
      'restartKubelet',
      'approveKubeletCsr',
    ]);
  });

  it('whose reply was lost is retried, and takes effect once', async () => {
    const simulator = recoveries.host(brokenCluster('lost-reply'));
    for (const name of ['restartKubelet', 'approveKubeletCsr'] as const) {
      simulator.intercept(name, async (perform, call) => {
        const reply = await perform();
        if (call === 1) throw new Error('socket hang up');
        return reply;
      });
    }
    const recovery = await recoveries.start(simulator.cluster);
    await approve(recovery);
    const { outcome, state } = await untilFinished(recovery);
    assert.equal(outcome.status, 'healed');
    assert.deepEqual(simulator.cluster.effects.slice(2, 4), ['restart master-1', 'approve uid-csr-1']);
    assert.equal(state.steps.find((step) => step.id === 'restart')?.state, 'already-so');
  });
});
