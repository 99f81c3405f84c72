import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { Context } from '@temporalio/activity';
import { nodeIn } from '../../activities/simulator/state.ts';
import { pauseWorkflowId } from '../../workflows/messages.ts';
import { brokenCluster } from '../activities/simulator/state.ts';
import { startRecovery, untilBlockedOrFinished, untilFinished } from '../temporal/support/recoveries.ts';
import { serveRestartable } from '../temporal/support/restartable-site.ts';

describe('a worker that is replaced after a safety check', { concurrency: true }, () => {
  /** Runs once, when the run next reads the pause, which is the last thing before its first step. */
  const beforeFirstStep = new Map<string, () => Promise<unknown>>();
  const site = serveRestartable({
    async readBrake(input) {
      const hook = beforeFirstStep.get(input.workflowId);
      beforeFirstStep.delete(input.workflowId);
      await hook?.();
      return { state: 'off' };
    },
  });

  it('checks the cluster again before the first step, and keeps the approval', async () => {
    const simulator = site.host(brokenCluster('first'));
    const worker = await site.startWorker('first');
    beforeFirstStep.set(pauseWorkflowId('first'), async () => {
      await worker.stop();
      Object.assign(nodeIn(simulator.cluster, 'master-0'), { sshReachable: false, kubeletActive: false });
      await site.startWorker('first');
    });
    const recovery = await startRecovery(site.temporal, { cluster: 'first' });
    await site.approve(recovery);
    const { outcome, gate } = await untilBlockedOrFinished(recovery);
    assert.deepEqual([outcome?.status, gate?.id, simulator.cluster.effects], ['refused', 'plan-1', []]);
  });

  it('does not restart a kubelet twice if the first attempt had its effect', async () => {
    const simulator = site.host(brokenCluster('once'));
    const worker = await site.startWorker('once');
    simulator.intercept('restartKubelet', async (perform, call) => {
      const result = await perform();
      if (call > 1) return result;
      void worker.stop().then(() => site.startWorker('once'));
      return await Context.current().cancelled;
    });
    const recovery = await startRecovery(site.temporal, { cluster: 'once' });
    await site.approve(recovery);
    const { outcome, state } = await untilFinished(recovery);
    assert.equal(outcome.status, 'healed');
    assert.equal(simulator.calls.filter((call) => call === 'objectToRestart').length, 2);
    assert.deepEqual(
      simulator.cluster.effects.filter((effect) => effect.startsWith('restart')),
      ['restart master-1'],
    );
    assert.equal(state.interruptions?.length, 1);
  });
});
