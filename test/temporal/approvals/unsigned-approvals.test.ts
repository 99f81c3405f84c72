import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { describe, it } from 'node:test';
import type { ApprovalResponse } from '../../../domain/approvals/approval.ts';
import { approvalSignal } from '../../../workflows/messages.ts';
import { brokenCluster } from '../../activities/simulator/state.ts';
import { abort, approvalsRequired, approve, sendResponse } from '../support/approvals/commands.ts';
import { refusalOf, untilApprovalRequest, untilFinished, untilState } from '../support/recoveries.ts';
import { serveClusters } from '../support/served-clusters.ts';

describe('Unsigned approvals', { concurrency: 2, timeout: 540_000 }, () => {
  const recoveries = serveClusters(['wrong-votes', 'shown', 'two-votes']);

  it('an invalid response is refused with the expected fields; sent as a signal, it is counted as refused', async () => {
    const { cluster } = recoveries.host(brokenCluster('wrong-votes'));
    const recovery = await recoveries.start(cluster);
    const { gate } = await untilApprovalRequest(recovery);
    const details = { decision: 'approve', by: 'grace', reason: 'reviewed', cluster: 'wrong-votes' };
    const good = { gate: gate!.id, nonce: gate!.nonce, ...details };
    const wrong: [string, unknown][] = [
      ['MalformedVote', undefined],
      ['MalformedVote', 'approve'],
      ['MalformedVote', { ...good, expire: '2030-01-01T00:00:00Z' }],
      ['WrongGate', { ...good, gate: 'plan-2' }],
      ['WrongNonce', { ...good, nonce: randomUUID() }],
      ['UnknownDecision', { ...good, decision: 'yes' }],
      ['NoName', { ...good, by: '<your name>' }],
      ['NoReason', { ...good, reason: ' ' }],
      ['ClusterNotTyped', { ...good, cluster: "<type the cluster's name>" }],
      ['ForeignCluster', { ...good, cluster: 'shown' }],
      ['ForeignRun', { ...good, firstRun: randomUUID() }],
      ['StalePlan', { ...good, plan: '0'.repeat(64) }],
      ['NothingToWithdraw', { ...good, decision: 'withdraw' }],
      ['IssuedInFuture', { ...good, issued: '2101-01-01T00:00:00Z' }],
      ['VoteExpired', { ...good, expires: '2001-01-01T00:00:00Z' }],
    ];
    for (const [type, response] of wrong) {
      const refusal = await refusalOf(sendResponse(recovery, response as ApprovalResponse));
      assert.equal(refusal.type, type, refusal.message);
      assert.ok(refusal.message.startsWith('Expected {"gate":"plan-1"'), `${type}: ${refusal.message}`);
      await recovery.signal(approvalSignal, response as ApprovalResponse);
    }
    const state = await untilState(recovery, ({ refusedCount }) => refusedCount === wrong.length);
    assert.deepEqual(
      state.refused.map(({ why }) => why.split(':')[0]),
      wrong.map(([type]) => type),
    );
    assert.deepEqual(state.gate?.votes, []);
    assert.deepEqual(cluster.effects, []);

    await recovery.signal(approvalSignal, good as ApprovalResponse);
    assert.equal((await untilFinished(recovery)).outcome.status, 'healed');
  });

  it('nothing is changed until the required number of different people have approved', async () => {
    const { cluster } = recoveries.host(brokenCluster('two-votes', { votes: approvalsRequired(2) }));
    const recovery = await recoveries.start(cluster);
    await approve(recovery);
    await assert.rejects(approve(recovery, 'plan-1', 'Grace '), /.*/);
    assert.deepEqual(cluster.effects, []);
    await approve(recovery, 'plan-1', 'edsger');
    assert.equal((await untilFinished(recovery)).outcome.status, 'healed');
  });

  it('the Web UI shows what the run waits for, what to paste, and an example of every message', async () => {
    const { cluster } = recoveries.host(brokenCluster('shown'));
    const recovery = await recoveries.start(cluster);
    const { gate } = await untilApprovalRequest(recovery);
    const { currentDetails, definition } = await recovery.query<Metadata>('__temporal_workflow_metadata');
    assert.ok(currentDetails.includes(gate?.nonce ?? 'an approval request'), currentDetails);
    const userMessages = ['abort', 'resolveStep', 'supersede', 'vote'];
    const expected = {
      signalDefinitions: ['abort', 'alertsResolved', 'resolveStep', 'supersede', 'vote'],
      updateDefinitions: userMessages,
    };
    for (const kind of ['signalDefinitions', 'updateDefinitions'] as const) {
      const handlers = definition[kind].toSorted((a, b) => (a.name < b.name ? -1 : 1));
      assert.deepEqual(
        handlers.map(({ name }) => name),
        expected[kind],
      );
      for (const { name, description } of handlers) assert.match(description, /\{.*\}|\[.*\]/, name);
    }
    await abort(recovery);
    assert.equal((await untilFinished(recovery)).outcome.status, 'aborted');
  });
});

/** The SDK's response to the query that the Web UI sends. */
interface Metadata {
  currentDetails: string;
  definition: Record<'signalDefinitions' | 'updateDefinitions', { name: string; description: string }[]>;
}
