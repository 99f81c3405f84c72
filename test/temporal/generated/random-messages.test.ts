import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { ApprovalResponse } from '../../../domain/approvals/approval.ts';
import { statementFor } from '../../../domain/approvals/statement.ts';
import { approvalSignal, stateQuery } from '../../../workflows/messages.ts';
import { brokenCluster } from '../../activities/simulator/state.ts';
import { untilApprovalRequest, untilFinished } from '../support/recoveries.ts';
import { serveClusters } from '../support/served-clusters.ts';
import {
  type Message,
  noTaskFailed,
  randomMessages,
  sendOversizedSignal,
  sendQuery,
  sendSignal,
  sendUpdate,
  type Target,
} from './random-messages.ts';

/** Temporal accepts 2,000 updates for a run, and 10 at once, so the messages are spread over several runs. */
const runs = [
  { name: 'anything-1', approvals: 'open' },
  { name: 'anything-2', approvals: 'open' },
  { name: 'anything-3', approvals: 'signed' },
  { name: 'anything-4', approvals: 'signed' },
] as const;

/** Each round is 60 signals, 10 updates and 10 queries at once; with four runs that makes 5,000 messages. */
const rounds = 16;
const roundSize = 80;

describe('Random messages', { concurrency: 4, timeout: 600_000 }, () => {
  const recoveries = serveClusters(runs.map(({ name }) => name));

  for (const [seed, { name, approvals }] of runs.entries()) {
    it(`do not harm a run with ${approvals} approvals (${name}), and the next valid approval counts`, async () => {
      // On a busy machine, this many messages take longer than the approval window that other tests use.
      const policy = { approvals, gateDeadlineMs: 3_600_000 };
      const { cluster } = recoveries.host(brokenCluster(name, policy));
      const recovery = await recoveries.start(cluster);
      const target = { recoveries, recovery };
      const response = validApproval(await untilApprovalRequest(recovery));
      // The simulator accepts only the signature `good`; any other is checked and refused.
      const invalid: Record<string, string> = { ...response, signature: 'of a stranger' };
      if (approvals === 'open') delete invalid['cluster'];
      const messages = await randomMessages(invalid, 20_261_122 + seed, rounds * roundSize);
      while (messages.length > 0) await sendRound(target, messages.splice(0, roundSize));
      await sendOversizedSignal(target);
      await Promise.all(Array.from({ length: 60 }, () => recovery.signal(approvalSignal, 7 as never)));

      const state = await recovery.query(stateQuery);
      assert.equal(state.phase, 'waiting-for-approval');
      assert.deepEqual(state.gate?.votes, []);
      assert.ok(state.refusedCount > 200, `${state.refusedCount} were counted`);
      assert.equal(state.refused.length, 50);
      assert.ok(JSON.stringify(state).length < 60_000, 'the state stays small');
      assert.deepEqual(cluster.effects, []);

      await recovery.signal(approvalSignal, { ...response, signature: 'good' });
      const { outcome } = await untilFinished(recovery);
      assert.equal(outcome.status, 'healed');
      assert.deepEqual(
        outcome.votes.map(({ by }) => by),
        ['grace'],
      );
      await noTaskFailed(recovery);
    });
  }
});

async function sendRound(target: Target, messages: Message[]): Promise<void> {
  await Promise.all([
    ...messages.slice(0, 60).map((message) => sendSignal(target, message)),
    ...messages.slice(60, 70).map((message) => sendUpdate(target, message)),
    ...messages.slice(70).map((message) => sendQuery(target, message)),
  ]);
}

function validApproval(state: Awaited<ReturnType<typeof untilApprovalRequest>>): ApprovalResponse {
  const expires = new Date(Date.now() + 3_600_000).toISOString();
  const details = { by: 'grace', reason: 'reviewed', issued: new Date().toISOString(), expires };
  return statementFor(state, { kind: 'vote', decision: 'approve' }, details) as Record<string, string> &
    ApprovalResponse;
}
