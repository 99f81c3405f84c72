import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { describe, it } from 'node:test';
import type { ApprovalResponse } from '../../../domain/approvals/approval.ts';
import type { Statement } from '../../../domain/approvals/signed-fields.ts';
import type { AbortRequest } from '../../../domain/run/run.ts';
import { approvalSignal } from '../../../workflows/messages.ts';
import { abort, approvalsRequired, sendResponse } from '../support/approvals/commands.ts';
import {
  hostSigned,
  makeApprovers,
  refusedAs,
  signed,
  signedResponse,
  type Signing,
} from '../support/approvals/signed-approvals.ts';
import { refusalOf, untilApprovalRequest, untilFinished, untilState } from '../support/recoveries.ts';
import { serveClusters } from '../support/served-clusters.ts';

const names = ['two-people', 'bad-votes', 'at-once', 'taken-back', 'last-moment', 'signers', 'flood'];

describe('Signed approvals', { concurrency: 4, timeout: 540_000 }, () => {
  const approvers = makeApprovers();
  const recoveries = serveClusters(names);
  const as = (by: string, more: Partial<Signing> = {}): Signing => ({ keys: approvers.keys, by, ...more });

  it('two people with two keys approve a plan, by update or by signal, even if their clocks are slightly off', async () => {
    const { cluster } = hostSigned(recoveries, 'two-people', approvers);
    const recovery = await recoveries.start(cluster, { requester: 'anna' });
    const state = await untilApprovalRequest(recovery);
    const answer = await sendResponse(recovery, signedResponse(state, as('anna', { ahead: 100_000 })));
    assert.deepEqual([answer.have, answer.need], [1, 2]);
    await recovery.signal(approvalSignal, signedResponse(state, as('ben', { ahead: -620_000 })));
    const { outcome } = await untilFinished(recovery);
    assert.equal(outcome.status, 'healed');
    assert.deepEqual(
      outcome.votes.map(({ proof }) => proof),
      ['anna', 'ben'].map((name) => ({ principal: name, key: approvers.keys.fingerprint(name) })),
    );
  });

  it('each invalid response is refused for its own reason, by update and by signal, and later valid approvals count', async () => {
    const simulator = hostSigned(recoveries, 'bad-votes', approvers);
    const { cluster } = simulator;
    const handle = recoveries.temporal.client.workflow.getHandle('recovery/bad-votes');
    const early: string[] = [];
    simulator.intercept('observeControlPlane', async (perform, call) => {
      if (call === 1) early.push((await refusalOf(sendResponse(handle, {} as ApprovalResponse))).type);
      return await perform();
    });
    const recovery = await recoveries.start(cluster);
    const state = await untilApprovalRequest(recovery);
    assert.deepEqual(early, ['NoGateOpen']);
    const good = signedResponse(state, as('anna'));
    await sendResponse(recovery, good);
    const { signature: _, ...unsigned } = good;
    const ben = (change: Record<string, string>) => signedResponse(state, as('ben', { change }));
    const bad: [string, ApprovalResponse][] = [
      ['DuplicateVote', signedResponse(state, as('anna'))],
      ['NoSignature', { ...unsigned, by: 'ben' }],
      ['ForeignCluster', ben({ cluster: 'two-people' })],
      ['ForeignRun', ben({ firstRun: state.nonce })],
      ['StalePlan', ben({ plan: '0'.repeat(64) })],
      ['WrongGate', ben({ gate: 'plan-2' })],
      ['WrongNonce', ben({ nonce: state.nonce })],
      ['WrongKind', ben({ kind: 'abort' })],
      ['VoteExpired', signedResponse(state, as('ben', { ahead: -800_000 }))],
      ['IssuedInFuture', signedResponse(state, as('ben', { ahead: 3_600_000 }))],
      ['NothingToWithdraw', signedResponse(state, as('ben'), 'withdraw')],
      ['BadSignature', { ...ben({}), reason: 'another one' }],
      ['BadSignature', signedResponse(state, as('ben', { namespace: 'git' }))],
      ['WrongSigner', signedResponse(state, as('ben', { key: 'anna' }))],
      ['UnknownKey', signedResponse(state, as('ben', { key: 'mallory' }))],
      ['RevokedKey', signedResponse(state, as('eve'))],
    ];
    for (const [type, response] of bad) {
      await refusedAs(recovery, response, type);
      await recovery.signal(approvalSignal, response);
    }
    // Responses that reached signature verification are recorded even when they were sent as updates.
    const recorded = await untilState(recovery, ({ refusedCount }) => refusedCount === bad.length + 5);
    const reasons = recorded.refused.map(({ why }) => why.split(':')[0]);
    assert.deepEqual(new Set(reasons), new Set(bad.map(([type]) => type)));
    assert.equal(recorded.gate?.votes.length, 1);
    assert.deepEqual(cluster.effects, []);
    await sendResponse(recovery, signedResponse(state, as('ben')));
    const { outcome } = await untilFinished(recovery);
    assert.equal(outcome.status, 'healed');
    await assert.rejects(
      sendResponse(recovery, signedResponse(state, as('ben'))),
      'a closed run accepts no responses',
    );
  });

  it('one person or one key counts once, even when two approvals arrive simultaneously', async () => {
    const { cluster } = hostSigned(recoveries, 'at-once', approvers, {
      votes: approvalsRequired(3),
    });
    const recovery = await recoveries.start(cluster);
    const state = await untilApprovalRequest(recovery);
    const sent = ['anna', 'anna', 'ben', 'benjamin'].map((by, index) =>
      sendResponse(
        recovery,
        signedResponse(state, as(by, { key: by.slice(0, 4) === 'benj' ? 'ben' : by, ahead: index })),
      ),
    );
    const results = await Promise.allSettled(sent);
    assert.deepEqual(results.map(({ status }) => status).sort(), [
      'fulfilled',
      'fulfilled',
      'rejected',
      'rejected',
    ]);
    // The duplicate is refused by the validator, or by the handler after signature verification.
    for (const result of results)
      if (result.status === 'rejected')
        assert.equal((await refusalOf(Promise.reject(result.reason as Error))).type, 'DuplicateVote');
    const { gate } = await untilApprovalRequest(recovery);
    assert.equal(gate?.votes.length, 2);
    await recovery.terminate();
  });

  it('a withdrawn approval does not count and cannot be replayed; a new one counts', async () => {
    const { cluster } = hostSigned(recoveries, 'taken-back', approvers);
    const recovery = await recoveries.start(cluster);
    const state = await untilApprovalRequest(recovery);
    const first = signedResponse(state, as('anna'));
    const withdrawal = signedResponse(state, as('anna'), 'withdraw');
    await sendResponse(recovery, first);
    await sendResponse(recovery, withdrawal);
    await refusedAs(recovery, first, 'ReplayedVote');
    await sendResponse(recovery, signedResponse(state, as('anna', { ahead: 1_000 })));
    await refusedAs(recovery, withdrawal, 'ReplayedVote');
    assert.deepEqual(cluster.effects, [], 'only one approval counts');
    await sendResponse(recovery, signedResponse(state, as('ben')));
    const { outcome } = await untilFinished(recovery);
    assert.equal(outcome.status, 'healed');
    assert.equal(outcome.votes.filter(({ withdrawnAt }) => withdrawnAt !== undefined).length, 1);
  });

  it('an approval can be withdrawn during the recheck before the first action, which reopens the request', async () => {
    const simulator = hostSigned(recoveries, 'last-moment', approvers);
    const { cluster } = simulator;
    const recovery = await recoveries.start(cluster);
    const state = await untilApprovalRequest(recovery);
    simulator.intercept('observeControlPlane', async (perform, call) => {
      if (call === 2) await sendResponse(recovery, signedResponse(state, as('anna'), 'withdraw'));
      return await perform();
    });
    await sendResponse(recovery, signedResponse(state, as('anna')));
    await sendResponse(recovery, signedResponse(state, as('ben')));
    const open = await untilState(
      recovery,
      ({ phase, timeline }) =>
        phase === 'waiting-for-approval' && timeline.some(({ text }) => text.includes('plan-1 reopened')),
    );
    assert.deepEqual(cluster.effects, []);
    assert.equal(open.gate?.id, 'plan-1', 'the request is the same, and the other approval still counts');
    await sendResponse(recovery, signedResponse(open, as('anna', { ahead: 1_000 })));
    assert.equal((await untilFinished(recovery)).outcome.status, 'healed');
  });

  it('approvals are refused while the allowed-signers file is empty or missing, and accepted once it is fixed', async () => {
    const { keys } = approvers;
    const file = keys.write('signers-of-a-test', '');
    const written = { allowedSigners: file, revoked: approvers.revoked };
    const { cluster } = hostSigned(recoveries, 'signers', written);
    const recovery = await recoveries.start(cluster);
    const state = await untilApprovalRequest(recovery);
    const response = signedResponse(state, as('anna'));
    await refusedAs(recovery, response, 'SignersUnusable');
    rmSync(file);
    const message = await refusedAs(recovery, response, 'SignersUnusable');
    assert.match(message, /no such file/);
    keys.write('signers-of-a-test', `ben ${keys.publicKey('ben')}\n`);
    await refusedAs(recovery, response, 'UnknownKey');
    const shown = await untilState(recovery, ({ refusedCount }) => refusedCount === 3);
    assert.match(shown.refused[0]?.why ?? '', /lists no approvers/);

    keys.write('signers-of-a-test', `anna ${keys.publicKey('anna')}\nben ${keys.publicKey('ben')}\n`);
    await sendResponse(recovery, response);
    await sendResponse(recovery, signedResponse(state, as('ben')));
    assert.equal((await untilFinished(recovery)).outcome.status, 'healed');
  });

  it('a run verifies 20 forged approvals, refuses the rest unverified, and can still be aborted', async () => {
    const { cluster } = hostSigned(recoveries, 'flood', approvers, { approvals: 'signed' });
    const recovery = await recoveries.start(cluster);
    const state = await untilApprovalRequest(recovery);
    const response = signedResponse(state, as('anna'));
    for (let count = 0; count < 40; count++)
      await recovery.signal(approvalSignal, { ...response, reason: `forged ${count}` });
    const flooded = await untilState(recovery, ({ refusedCount }) => refusedCount === 40);
    const reasons = flooded.refused.map(({ why }) => why.split(':')[0]);
    assert.deepEqual(
      ['BadSignature', 'TooManyAttempts'].map((name) => reasons.filter((why) => why === name).length),
      [20, 20],
    );
    await refusedAs(recovery, response, 'TooManyAttempts');
    const request = signed(state, { kind: 'abort' }, as('anna')) as Statement & AbortRequest;
    await abort(recovery, request);
    assert.equal((await untilFinished(recovery)).outcome.status, 'aborted');
  });
});
