import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { brokenCluster } from '../activities/simulator/state.ts';
import { approve, sendResponse } from '../temporal/support/approvals/commands.ts';
import { hostSigned, makeApprovers, signedResponse } from '../temporal/support/approvals/signed-approvals.ts';
import { kubeletRecoveryEffects } from '../temporal/support/effects.ts';
import { untilApprovalRequest, untilFinished } from '../temporal/support/recoveries.ts';
import { serveClusters } from '../temporal/support/served-clusters.ts';

/** These tests run sequentially because they share the server that is killed. */
describe('A Temporal server killed with SIGKILL', { timeout: 540_000 }, () => {
  const approvers = makeApprovers();
  const recoveries = serveClusters(['after-the-vote', 'before-the-act', 'between-votes']);

  async function killAndRestartServer(): Promise<void> {
    await recoveries.temporal.killServer();
    await recoveries.temporal.startServerAgain();
  }

  it('just after an approval was accepted: the approval is kept, and each action runs once', async () => {
    const { cluster } = recoveries.host(brokenCluster('after-the-vote'));
    const recovery = await recoveries.start(cluster);
    await approve(recovery);
    await killAndRestartServer();
    assert.equal((await untilFinished(recovery)).outcome.status, 'healed');
    assert.deepEqual(cluster.effects, kubeletRecoveryEffects);
  });

  it('just before the first action: the run continues, and each action runs once', async () => {
    const simulator = recoveries.host(brokenCluster('before-the-act'));
    simulator.intercept('backUpKubelet', async (perform, call) => {
      if (call === 1) await killAndRestartServer();
      return await perform();
    });
    const recovery = await recoveries.start(simulator.cluster);
    await approve(recovery);
    assert.equal((await untilFinished(recovery)).outcome.status, 'healed');
    assert.deepEqual(simulator.cluster.effects, kubeletRecoveryEffects);
  });

  it('between two signed approvals: the first is kept, and the second approves the plan', async () => {
    const { cluster } = hostSigned(recoveries, 'between-votes', approvers);
    const recovery = await recoveries.start(cluster);
    const state = await untilApprovalRequest(recovery);
    await sendResponse(recovery, signedResponse(state, { keys: approvers.keys, by: 'anna' }));
    await killAndRestartServer();
    const same = await untilApprovalRequest(recovery);
    assert.equal(same.gate?.nonce, state.gate?.nonce, 'a server restart is not a reset');
    assert.equal(same.gate?.votes.length, 1);
    await sendResponse(recovery, signedResponse(same, { keys: approvers.keys, by: 'ben' }));
    assert.equal((await untilFinished(recovery)).outcome.status, 'healed');
    assert.deepEqual(cluster.effects, kubeletRecoveryEffects);
  });
});
