import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { verifySignature } from '../../../activities/engine/approve/verify.ts';
import { failure } from '../../../client/failure.ts';
import type { RecordedResponse } from '../../../domain/approvals/approval.ts';
import { sentStatement } from '../../../domain/approvals/statement-checks.ts';
import type { RunState } from '../../../domain/run/run.ts';
import { acting, blocked, digest, ended, waiting } from '../support/states.ts';
import { anna, origin, runPath, servePage } from './serve-page.ts';

function signedRun(): RunState {
  const state = { ...waiting(), approvals: 'signed' as const };
  Object.assign(state.gate!, { mode: 'signed', risk: 'irreversible', votesNeeded: 2 });
  return state;
}

const nonce = waiting().gate?.nonce;
const approval = { choice: 'approve', nonce, cluster: 'lab' };

describe('A decision on the approval page', () => {
  it("is a statement in the signed-in user's name that the worker's check accepts", async (t) => {
    const { files, post, signed, signIn, sent, log } = await servePage(t, { state: signedRun() });
    const session = await signIn(anna);
    const body = await signed(anna, runPath, { ...approval, by: 'bob@example.com' }, session);
    assert.deepEqual(sent, []);
    assert.deepEqual((await post(runPath, body, session)).body, { sentence: 'Message 1 accepted.' });
    const { statement, signature } = sentStatement(sent[0]!);
    assert.partialDeepStrictEqual(statement, {
      by: 'anna@example.com',
      decision: 'approve',
      plan: digest,
      nonce,
    });
    const approvers = { allowedSigners: files.path('approvers') };
    const input = { cluster: 'lab', statement, signature };
    assert.equal((await verifySignature(approvers, input, t.signal, [origin])).valid, true);
    assert.equal(log.at(-1)?.['caller'], 'anna@example.com (127.0.0.1)');
  });

  it('is refused when it is replayed, also after a withdrawal or its expiry', async (t) => {
    const state = signedRun();
    const { post, signed, signIn, sent, clock } = await servePage(t, { state });
    const session = await signIn(anna);
    const body = await signed(anna, runPath, approval, session);
    await post(runPath, body, session);
    // A signed statement has the fields that the page reads from a recorded response.
    const response = { ...sentStatement(sent[0]!).statement, at: 'earlier' } as unknown as RecordedResponse;
    state.gate!.votes.push(response);
    assert.match((await post(runPath, body, session)).body, /already approved/);
    response.withdrawnAt = 'later';
    assert.match((await post(runPath, body, session)).body, /identical response/);
    state.gate!.votes = [];
    clock.now += 10 * 60_000;
    assert.match((await post(runPath, body, session)).body, /expired/);
    assert.equal(sent.length, 1);
  });

  it('is refused if the plan changes before or during the signature', async (t) => {
    const state = signedRun();
    const { post, signed, signIn, sent } = await servePage(t, { state });
    const session = await signIn(anna);
    const body = await signed(anna, runPath, approval, session);
    state.gate!.nonce = state.gate!.subject.nonce = 'of-the-next-plan';
    for (const each of [approval, body])
      assert.match((await post(runPath, each, session)).body, /plan has changed/);
    assert.deepEqual(sent, []);
  });

  it('asks for what is missing before it asks for the passkey', async (t) => {
    const { post, signIn } = await servePage(t, { state: signedRun() });
    const session = await signIn(anna);
    const answer = async (change: object) => (await post(runPath, { ...approval, ...change }, session)).body;
    for (const cluster of ['', 'Lab', 'staging']) assert.match(await answer({ cluster }), /type lab\./);
    assert.match(await answer({ choice: 'reject' }), /Enter a reason/);
    assert.match(await answer({ choice: 'constructor' }), /Invalid request/);
  });

  it('needs a passkey for signed approvals on loopback too', async (t) => {
    const { get, post, sent } = await servePage(t, { state: signedRun(), localUser: 'oncall' });
    assert.match((await get(runPath)).body, /Sign in with a passkey/);
    assert.equal((await post(runPath, { ...approval, by: 'anna@example.com' })).status, 401);
    assert.deepEqual(sent, []);
  });

  it('about a failed step names that failure, and needs a signature except to retry', async (t) => {
    const state = { ...blocked(), approvals: 'signed' as const };
    const { post, signed, signIn, sent } = await servePage(t, { state });
    const session = await signIn(anna);
    const decision = { nonce: state.blocked?.nonce, reason: 'the switch is back' };
    assert.equal(
      (await post(runPath, { ...decision, choice: 'retry', nonce: 'earlier' }, session)).status,
      409,
    );
    await post(runPath, { ...decision, choice: 'retry' }, session);
    await post(runPath, await signed(anna, runPath, { ...decision, choice: 'abort' }, session), session);
    const skip = await signed(anna, runPath, { ...decision, choice: 'skip' }, session);
    assert.match((await post(runPath, skip, session)).body, /allow skipping/);
    const summary = sent.map(({ action, since, signature }) => [action, since, signature !== undefined]);
    assert.deepEqual(summary, [
      ['retry', state.blocked?.since, false],
      ['abort', state.blocked?.since, true],
    ]);
  });

  it('can abort a running recovery, but not one that has ended', async (t) => {
    const stop = { choice: 'stop', nonce: acting().nonce, by: 'oncall', reason: 'wrong night' };
    const running = await servePage(t, { state: acting(), localUser: 'oncall' });
    await running.post(runPath, stop);
    assert.partialDeepStrictEqual(running.sent, [{ kind: 'abort', by: 'oncall', reason: 'wrong night' }]);
    const over = await servePage(t, { state: ended('healed'), localUser: 'oncall' });
    assert.match((await over.post(runPath, stop)).body, /has ended/);
  });

  it("shows the run's refusal", async (t) => {
    const gateway = {
      respond: () => Promise.reject(failure('RefusedByRun', { what: 'The key is revoked.' })),
    };
    const { post } = await servePage(t, { localUser: 'oncall', gateway });
    const { status, body } = await post(runPath, { ...approval, by: 'oncall' });
    assert.deepEqual([status, body], [409, 'The key is revoked.']);
  });
});
