import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Statement } from '../../../domain/approvals/signed-fields.ts';
import type { Intent } from '../../../domain/approvals/statement.ts';
import type { AbortRequest, ResolveStep } from '../../../domain/run/run.ts';
import { abortSignal, resolveStepSignal } from '../../../workflows/messages.ts';
import {
  approvalsRequired,
  resolveStep,
  retry,
  sendResponse,
  supersede,
} from '../support/approvals/commands.ts';
import { hostSigned, makeApprovers, signed, signedResponse } from '../support/approvals/signed-approvals.ts';
import {
  refusalOf,
  untilApprovalRequest,
  untilBlocked,
  untilFinished,
  untilState,
} from '../support/recoveries.ts';
import { serveClusters } from '../support/served-clusters.ts';

const names = ['signed-abort', 'cancelled', 'free-retry', 'superseded-signed'];

describe('Commands to a run where approvals are signed', { concurrency: 3, timeout: 540_000 }, () => {
  const approvers = makeApprovers();
  const recoveries = serveClusters(names);
  const anna = () => ({ keys: approvers.keys, by: 'anna' });
  const stop = { by: 'anna', reason: 'not tonight' };
  const abort: Intent = { kind: 'abort' };

  it('an abort at a blocked step needs a valid signature for exactly this failure', async () => {
    const simulator = hostSigned(recoveries, 'signed-abort', approvers, { votes: approvalsRequired(1) });
    simulator.fail('installBootstrapCredential', 'NodeScriptFailed');
    const recovery = await recoveries.start(simulator.cluster);
    await sendResponse(recovery, signedResponse(await untilApprovalRequest(recovery), anna()));
    const state = await untilBlocked(recovery);
    const resolve: Intent = { kind: 'resolveStep', action: 'abort' };
    const { stepId, since } = state.blocked;
    const decision = (change: object) =>
      ({ ...signed(state, resolve, anna()), ...change }) as Statement & ResolveStep;
    const bad: [string, ResolveStep][] = [
      ['NoSignature', { stepId, since, action: 'abort', ...stop }],
      ['BadSignature', decision({ reason: 'changed in transit' })],
      ['UnknownKey', signed(state, resolve, { ...anna(), key: 'mallory' }) as Statement & ResolveStep],
      ['WrongNonce', decision({ nonce: state.nonce })],
      ['WrongKind', decision({ kind: 'abort' })],
      ['NotSkippable', decision({ action: 'skip' })],
    ];
    for (const [type, sent] of bad) {
      const refusal = await refusalOf(resolveStep(recovery, sent));
      assert.equal(refusal.type, type, refusal.message);
      await recovery.signal(resolveStepSignal, sent);
    }
    await untilState(recovery, ({ refusedCount }) => refusedCount >= bad.length);
    await recovery.signal(abortSignal, stop);
    assert.ok((await untilBlocked(recovery)).blocked, 'the step is still blocked');
    await resolveStep(recovery, decision({}));
    assert.equal((await untilFinished(recovery)).outcome.status, 'aborted');
  });

  it('a cancel request cannot be signed, so it is refused; approvals still count', async () => {
    const { cluster } = hostSigned(recoveries, 'cancelled', approvers, { votes: approvalsRequired(1) });
    const recovery = await recoveries.start(cluster);
    const state = await untilApprovalRequest(recovery);
    await recovery.cancel();
    const { refused, timeline } = await untilState(recovery, ({ refusedCount }) => refusedCount === 1);
    assert.match(refused[0]?.why ?? '', /^NoSignature/);
    assert.match(timeline.at(-1)?.text ?? '', /cpr abort cancelled/);
    await sendResponse(recovery, signedResponse(state, anna()));
    assert.equal((await untilFinished(recovery)).outcome.status, 'healed');
  });

  it('a retry needs no signature, since it does only what was approved', async () => {
    const simulator = hostSigned(recoveries, 'free-retry', approvers, { votes: approvalsRequired(1) });
    simulator.fail('installBootstrapCredential', 'NodeScriptFailed');
    const recovery = await recoveries.start(simulator.cluster);
    await sendResponse(recovery, signedResponse(await untilApprovalRequest(recovery), anna()));
    const { blocked } = await untilBlocked(recovery);
    await retry(recovery, blocked.stepId);
    assert.equal((await untilFinished(recovery)).outcome.status, 'healed');
  });

  it('superseding a run needs a signature for exactly that', async () => {
    const { cluster } = hostSigned(recoveries, 'superseded-signed', approvers);
    const recovery = await recoveries.start(cluster);
    const state = await untilApprovalRequest(recovery);
    const unsigned = await refusalOf(supersede(recovery, stop));
    assert.equal(unsigned.type, 'NoSignature');
    const aborting = signed(state, abort, anna()) as Statement & AbortRequest;
    const other = await refusalOf(supersede(recovery, aborting));
    assert.equal(other.type, 'WrongKind');
    const request = signed(state, { kind: 'supersede' }, anna()) as Statement & AbortRequest;
    await supersede(recovery, request);
    assert.equal((await untilFinished(recovery)).outcome.status, 'superseded');
  });
});
