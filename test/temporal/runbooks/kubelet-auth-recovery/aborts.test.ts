import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { failure } from '../../../../activities/common/failure.ts';
import { abortSignal } from '../../../../workflows/messages.ts';
import { brokenCluster, nodeIn } from '../../../activities/simulator/state.ts';
import { abort, approve, resolveStep, retry } from '../../support/approvals/commands.ts';
import { recordHistory } from '../../support/record-history.ts';
import { refusalOf, untilBlocked, untilFinished, untilState } from '../../support/recoveries.ts';
import { serveClusters } from '../../support/served-clusters.ts';

const stop = { by: 'grace', reason: 'not tonight' };

describe('Aborting KubeletAuthRecovery', { concurrency: 4, timeout: 540_000 }, () => {
  const recoveries = serveClusters([
    'aborted',
    'too-late',
    'cancelled',
    'cancelled-late',
    'undo-fails',
    'last-moment',
  ]);

  it('before the restart, an abort restores the bootstrap kubeconfig', async () => {
    const simulator = recoveries.host(brokenCluster('aborted'));
    simulator.intercept('installBootstrapCredential', async (perform) => {
      await perform();
      throw failure('PreconditionFailed', 'the token could not be verified');
    });
    const { cluster } = simulator;
    const recovery = await recoveries.start(cluster);
    await approve(recovery);
    const { blocked } = await untilBlocked(recovery);
    assert.deepEqual(blocked.choices, ['retry', 'abort']);
    await resolveStep(recovery, { ...stop, stepId: 'bootstrap', action: 'abort' });
    const { outcome, state } = await untilFinished(recovery);
    assert.equal(outcome.status, 'aborted');
    assert.match(outcome.handOver ?? '', /restarted on its own/);
    assert.deepEqual(cluster.effects, ['back up master-1', 'install bootstrap master-1', 'restore master-1']);
    assert.equal(nodeIn(cluster, 'master-1').bootstrap.sha256, 'de'.repeat(32));
    assert.equal(state.steps.find((step) => step.id === 'bootstrap')?.state, 'undone');
    await recordHistory(recovery, 'aborted');
  });

  it('after the restart, an abort is refused with an alternative, and the run continues', async () => {
    const simulator = recoveries.host(brokenCluster('too-late'));
    simulator.fail('approveKubeletCsr', 'ApiForbidden');
    const recovery = await recoveries.start(simulator.cluster);
    await approve(recovery);
    const { blocked } = await untilBlocked(recovery);
    assert.deepEqual(blocked.choices, ['retry']);

    const refusal = await refusalOf(abort(recovery));
    assert.equal(refusal.type, 'PastPointOfNoReturn');
    assert.match(refusal.message, /retry/);
    const asResolution = { ...stop, stepId: 'approve-csr', action: 'abort' as const };
    const second = await refusalOf(resolveStep(recovery, asResolution));
    assert.equal(second.type, 'PastPointOfNoReturn');
    await recovery.signal(abortSignal, stop);
    const { refused } = await untilState(recovery, ({ refusedCount }) => refusedCount === 1);
    assert.match(refused[0]?.why ?? '', /PastPointOfNoReturn/);

    await retry(recovery, 'approve-csr');
    assert.equal((await untilFinished(recovery)).outcome.status, 'healed');
  });

  it('before the restart, a cancel request aborts the run', async () => {
    const simulator = recoveries.host(brokenCluster('cancelled'));
    const recovery = await recoveries.start(simulator.cluster);
    simulator.intercept('installBootstrapCredential', async (perform) => {
      await recovery.cancel();
      return await perform();
    });
    await approve(recovery);
    const { outcome } = await untilFinished(recovery);
    assert.equal(outcome.status, 'aborted');
    assert.deepEqual(simulator.cluster.effects, [
      'back up master-1',
      'install bootstrap master-1',
      'restore master-1',
    ]);
  });

  it('after the restart, a cancel request is refused, and the node recovers', async () => {
    const simulator = recoveries.host(brokenCluster('cancelled-late'));
    const recovery = await recoveries.start(simulator.cluster);
    simulator.intercept('approveKubeletCsr', async (perform) => {
      await recovery.cancel();
      return await perform();
    });
    await approve(recovery);
    const { outcome, state } = await untilFinished(recovery);
    assert.equal(outcome.status, 'healed');
    assert.ok(state.timeline.some(({ text }) => text.startsWith('The cancel request was refused')));
  });

  it('when the rollback fails, the run blocks, and a retry restores the bootstrap kubeconfig', async () => {
    const simulator = recoveries.host(brokenCluster('undo-fails'));
    simulator.fail('restoreKubeletBackup', 'NodeScriptFailed');
    const recovery = await recoveries.start(simulator.cluster);
    simulator.intercept('installBootstrapCredential', async (perform) => {
      await abort(recovery);
      return await perform();
    });
    await approve(recovery);
    const { blocked } = await untilBlocked(recovery);
    assert.equal(blocked.stepId, 'bootstrap');
    assert.deepEqual(blocked.choices, ['retry', 'skip']);
    await retry(recovery, 'bootstrap');
    assert.equal((await untilFinished(recovery)).outcome.status, 'aborted');
    assert.equal(nodeIn(simulator.cluster, 'master-1').bootstrap.sha256, 'de'.repeat(32));
  });

  it('an abort that is accepted just before the restart prevents it', async () => {
    const simulator = recoveries.host(brokenCluster('last-moment'));
    const recovery = await recoveries.start(simulator.cluster);
    simulator.intercept('recordCsrs', async (perform) => {
      await abort(recovery);
      return await perform();
    });
    await approve(recovery);
    assert.equal((await untilFinished(recovery)).outcome.status, 'aborted');
    assert.deepEqual(simulator.cluster.effects.slice(2), ['restore master-1']);
  });
});
