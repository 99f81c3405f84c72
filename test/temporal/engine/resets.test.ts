import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { brokenCluster } from '../../activities/simulator/state.ts';
import {
  approvalsRequired,
  approve,
  retry,
  sendResponse,
  supersede,
  unsignedResponse,
} from '../support/approvals/commands.ts';
import { firstTask, lastTask, reset } from '../support/approvals/resets.ts';
import { refusedAs } from '../support/approvals/signed-approvals.ts';
import {
  refusalOf,
  untilApprovalRequest,
  untilBlocked,
  untilFinished,
  untilState,
} from '../support/recoveries.ts';
import { serveClusters } from '../support/served-clusters.ts';

describe('A reset', { concurrency: 4, timeout: 540_000 }, () => {
  const recoveries = serveClusters(['to-the-gate', 'to-the-start', 'to-the-acts', 'rejected']);

  it('to the approval request invalidates every earlier approval, even one that the server redelivers', async () => {
    const { cluster } = recoveries.host(brokenCluster('to-the-gate', { votes: approvalsRequired(2) }));
    const first = await recoveries.start(cluster);
    const { gate } = await untilApprovalRequest(first);
    await sendResponse(first, unsignedResponse(gate!, 'anna'));

    const again = await reset(recoveries, first, lastTask);
    const state = await untilState(again, ({ timeline }) =>
      timeline.some(({ text }) => text.includes('reset')),
    );
    assert.equal(state.gate?.id, 'plan-1', 'the approval request is the same');
    assert.notEqual(state.gate?.nonce, gate!.nonce);
    assert.deepEqual(state.gate?.votes, []);
    await refusedAs(again, unsignedResponse(gate!, 'ben'), 'WrongNonce');
    assert.deepEqual(cluster.effects, []);

    for (const by of ['anna', 'ben']) await sendResponse(again, unsignedResponse(state.gate, by));
    assert.equal((await untilFinished(again)).outcome.status, 'healed');
  });

  it('to the start makes the run request approval again', async () => {
    const { cluster } = recoveries.host(brokenCluster('to-the-start', { votes: approvalsRequired(2) }));
    const first = await recoveries.start(cluster);
    const { gate } = await untilApprovalRequest(first);
    await sendResponse(first, unsignedResponse(gate!, 'anna'));
    const again = await reset(recoveries, first, firstTask);
    const state = await untilApprovalRequest(again);
    assert.notEqual(state.gate?.nonce, gate!.nonce);
    assert.deepEqual(state.gate?.votes, []);
    await again.terminate();
  });

  it('after the first changes does not hide them: the run cannot be superseded, and a rejection reports that they remain', async () => {
    const simulator = recoveries.host(brokenCluster('rejected'));
    simulator.fail('installBootstrapCredential', 'NodeScriptFailed');
    const first = await recoveries.start(simulator.cluster);
    await approve(first);
    await untilBlocked(first);
    const again = await reset(recoveries, first, lastTask);
    const { blocked } = await untilBlocked(again);
    await retry(again, blocked.stepId);
    const { gate } = await untilApprovalRequest(again, 'plan-2');
    assert.deepEqual(simulator.cluster.effects, ['back up master-1']);

    const refused = await refusalOf(supersede(again));
    assert.equal(refused.type, 'NothingToSupersede');
    await sendResponse(again, unsignedResponse(gate!, 'grace', 'reject', 'wrong maintenance window'));
    const { outcome } = await untilFinished(again);
    assert.equal(outcome.status, 'rejected');
    assert.doesNotMatch(
      `${outcome.sentence} ${outcome.handOver}`,
      /No changes were made\.|This run made no changes/,
    );
    assert.match(outcome.sentence, /remain in place/);
  });

  it('after the first changes makes the run recheck the cluster and request a new approval', async () => {
    const simulator = recoveries.host(brokenCluster('to-the-acts'));
    const { cluster } = simulator;
    simulator.fail('installBootstrapCredential', 'NodeScriptFailed');
    const first = await recoveries.start(cluster);
    await approve(first);
    await untilBlocked(first);

    const again = await reset(recoveries, first, lastTask);
    // Wait for the reset to be noticed: a decision signed for the old nonce would be refused.
    await untilState(again, ({ timeline }) => timeline.some(({ text }) => text.includes('reset')));
    const { blocked } = await untilBlocked(again);
    await retry(again, blocked.stepId);
    await untilApprovalRequest(again, 'plan-2');
    assert.deepEqual(cluster.effects, ['back up master-1'], 'no changes were made after the reset');
    await approve(again, 'plan-2');
    assert.equal((await untilFinished(again)).outcome.status, 'healed');
    assert.equal(cluster.effects.filter((effect) => effect.startsWith('restart')).length, 1);
  });
});
