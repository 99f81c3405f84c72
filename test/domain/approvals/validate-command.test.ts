import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type CommandRefusal, commandRefusals } from '../../../domain/approvals/refusals.ts';
import { type Intent, statementFor } from '../../../domain/approvals/statement.ts';
import {
  abortPayload,
  payloadFor,
  resolvePayload,
  validateAbort,
  validateResolve,
  validateSupersede,
} from '../../../domain/approvals/validate-command.ts';
import type { BlockedStep, RunState } from '../../../domain/run/run.ts';
import { runState, waitingRun } from '../../support/run-state.ts';

const now = '2026-11-22T12:30:00.000Z';
const blocked: BlockedStep = {
  stepId: 'bootstrap',
  error: 'no space left on device',
  errorType: 'NodeScriptFailed',
  since: '2026-11-22T12:00:00.000Z',
  nonce: '9b1f2c3d-7a55-4e0e-b0a4-3a1c5d7e9f02',
  choices: ['retry', 'abort'],
  advice: 'Free space, then retry.',
};
const retryOnly: BlockedStep = { ...blocked, stepId: 'approve-csr', choices: ['retry'] };
const retry = { stepId: 'bootstrap', action: 'retry', by: 'Anna', reason: 'space freed' };
const abort = { by: 'Anna', reason: 'wrong node' };

const running = runState({ phase: 'acting' });
const stuck = runState({ phase: 'blocked', digest: 'd'.repeat(64), blocked });
const skippable: RunState = { ...stuck, blocked: { ...blocked, choices: ['retry', 'skip', 'abort'] } };
const waiting = waitingRun();
const restarted = runState({
  phase: 'acting',
  pastPointOfNoReturn: { stepId: 'restart', at: '2026-11-22T12:00:00.000Z' },
});
const ended = runState({ phase: 'closed' });

/** The same run with signed approvals. */
function signed<State extends RunState>(state: State): State {
  return { ...state, approvals: 'signed' };
}

/** A complete payload whose signature has not been verified yet. */
function signedPayload(
  state: RunState,
  intent: Intent,
  change: Record<string, string> = {},
): Record<string, string> {
  const times = { issued: '2026-11-22T12:29:00Z', expires: '2026-11-22T12:39:00Z' };
  const statement = statementFor(state, intent, { by: 'Anna', reason: 'seen it', ...times });
  assert.ok(statement);
  return { ...statement, signature: '-----BEGIN SSH SIGNATURE-----', ...change };
}

function without(payload: Record<string, string>, ...names: string[]): unknown {
  return Object.fromEntries(Object.entries(payload).filter(([name]) => !names.includes(name)));
}

const skip: Intent = { kind: 'resolveStep', action: 'skip' };
const stop = { kind: 'abort' } as const;

test('a blocked step accepts a retry, an abort and, where offered, a skip', () => {
  assert.deepEqual(validateResolve(retry, stuck, now), { counts: retry });
  for (const action of ['skip', 'abort'] as const)
    assert.deepEqual(validateResolve({ ...retry, action }, skippable, now), {
      counts: { ...retry, action },
    });
});

test('every command is accepted in both approval modes', () => {
  for (const state of [skippable, signed(skippable)]) {
    assert.ok('counts' in validateResolve(signedPayload(state, skip), state, now));
    assert.ok('counts' in validateAbort(signedPayload(state, stop), state, now));
  }
  for (const state of [waiting, signed(waiting)])
    assert.ok('counts' in validateSupersede(signedPayload(state, { kind: 'supersede' }), state, now));
});

test('a retry needs no signature, even with signed approvals', () => {
  assert.deepEqual(validateResolve(retry, signed(stuck), now), { counts: retry });
});

test('an abort needs no signature before the inventory is read, because nothing has been changed yet', () => {
  assert.ok('counts' in validateAbort(abort, runState({ phase: 'observing', approvals: 'none' }), now));
});

test('an abort applies to the run even if its plan has changed', () => {
  const state = signed(waiting);
  assert.ok('counts' in validateAbort(signedPayload(state, stop, { plan: 'e'.repeat(64) }), state, now));
});

const signedSkippable = signed(skippable);
const skipping = signedPayload(signedSkippable, skip);

const resolves: [string, CommandRefusal, unknown, RunState][] = [
  ['nothing is blocked', 'NothingBlocked', retry, running],
  ['nothing was sent', 'MalformedCommand', undefined, stuck],
  ['text was sent', 'MalformedCommand', 'retry', stuck],
  ['a field is misspelled', 'MalformedCommand', { ...retry, resaon: 'x' }, stuck],
  ['no step is named', 'MalformedCommand', { action: 'retry', by: 'Anna', reason: 'x' }, stuck],
  ['a different step is named', 'WrongStep', { ...retry, stepId: 'backup' }, stuck],
  ['it refers to an earlier failure', 'WrongStep', { ...retry, since: '2026-11-22T11:00:00.000Z' }, stuck],
  ['a different cluster is named', 'ForeignCluster', { ...retry, cluster: 'lab-2' }, stuck],
  ['the action is unknown', 'UnknownAction', { ...retry, action: 'force' }, stuck],
  ['the step cannot be skipped', 'NotSkippable', { ...retry, action: 'skip' }, stuck],
  [
    'an abort is requested after the point of no return',
    'PastPointOfNoReturn',
    { ...retry, stepId: 'approve-csr', action: 'abort' },
    { ...stuck, blocked: retryOnly },
  ],
  ['no name is given', 'NoName', { ...retry, by: '<your name>' }, stuck],
  ['no reason is given', 'NoReason', { stepId: 'bootstrap', action: 'retry', by: 'Anna' }, stuck],
  ['a skip is not signed', 'NoSignature', { ...retry, action: 'skip' }, signedSkippable],
  ['a signed decision omits the run', 'MalformedCommand', without(skipping, 'firstRun'), signedSkippable],
  ['a signed decision omits the cluster', 'ForeignCluster', { ...skipping, cluster: '' }, signedSkippable],
  ['a signed approval is sent instead', 'WrongKind', { ...skipping, kind: 'vote' }, signedSkippable],
  [
    'a signed decision is for a different plan',
    'StalePlan',
    { ...skipping, plan: 'e'.repeat(64) },
    signedSkippable,
  ],
  [
    'a signed decision is for an earlier failure',
    'WrongNonce',
    { ...skipping, nonce: 'of-before' },
    signedSkippable,
  ],
];

for (const [name, refusal, input, state] of resolves) {
  test(`a decision is refused as ${refusal} when ${name}`, () => {
    const result = validateResolve(input, state, now);
    assert.equal('refused' in result && result.refused, refusal);
    assert.ok('refused' in result && result.expected !== '');
  });
}

const signedRun = signed(running);
const aborting = signedPayload(signedRun, stop);

const aborts: [string, CommandRefusal, unknown, RunState][] = [
  ['the run has finished', 'NothingToAbort', abort, ended],
  ['the kubelet has been restarted', 'PastPointOfNoReturn', abort, restarted],
  ['the kubelet has been restarted and the input is malformed', 'PastPointOfNoReturn', 7, restarted],
  ['nothing was sent', 'MalformedCommand', undefined, running],
  ['a field is unknown', 'MalformedCommand', { ...abort, force: 'yes' }, running],
  ['no name is given', 'NoName', { reason: 'x' }, running],
  ['no reason is given', 'NoReason', { by: 'Anna' }, running],
  ['a required signature is missing', 'NoSignature', abort, signedRun],
  ['it is for another cluster', 'ForeignCluster', { ...aborting, cluster: 'lab-2' }, signedRun],
  ['it is for another workflow', 'ForeignRun', { ...aborting, workflow: 'recovery/lab-2' }, signedRun],
  ['it is for an earlier run', 'ForeignRun', { ...aborting, firstRun: 'of-before' }, signedRun],
  ['the run was reset since', 'WrongNonce', { ...aborting, nonce: 'of-before' }, signedRun],
  [
    'it was signed in the future',
    'IssuedInFuture',
    { ...aborting, issued: '2026-11-22T12:32:01Z' },
    signedRun,
  ],
  [
    'it has expired',
    'CommandExpired',
    signedPayload(signedRun, stop, { expires: '2026-11-22T12:28:00Z', issued: '2026-11-22T12:20:00Z' }),
    signedRun,
  ],
];

for (const [name, refusal, input, state] of aborts) {
  test(`an abort is refused as ${refusal} when ${name}`, () => {
    const result = validateAbort(input, state, now);
    assert.equal('refused' in result && result.refused, refusal);
    assert.ok('refused' in result && result.expected !== '');
  });
}

const acted = waitingRun();
acted.steps[0]!.startedAt = '2026-11-22T12:10:00.000Z';

const supersedes: [string, CommandRefusal, unknown, RunState][] = [
  ['the run is observing the cluster', 'NothingToSupersede', abort, runState()],
  ['the run is making changes', 'NothingToSupersede', abort, running],
  ['the run has made changes and is waiting again', 'NothingToSupersede', abort, acted],
  [
    'the run was reset and may have made changes before that',
    'NothingToSupersede',
    abort,
    waitingRun({ actedBefore: true }),
  ],
  ['a required signature is missing', 'NoSignature', abort, signed(waiting)],
  ['a signed abort is sent instead', 'WrongKind', signedPayload(signed(waiting), stop), signed(waiting)],
];

for (const [name, refusal, input, state] of supersedes) {
  test(`superseding is refused as ${refusal} when ${name}`, () => {
    const result = validateSupersede(input, state, now);
    assert.equal('refused' in result && result.refused, refusal);
  });
}

test('an abort before the restart is accepted', () => {
  assert.deepEqual(validateAbort(abort, running, now), { counts: abort });
});

test('an abort after the restart is refused with advice and, if a step is blocked, a payload to paste', () => {
  const state = { ...restarted, node: 'master-1', blocked: retryOnly };
  const result = validateAbort(abort, state, now);
  assert.ok('refused' in result);
  assert.match(result.sentence, /master-1.*restarted.*retry/s);
  assert.equal(result.expected, resolvePayload(retryOnly));
});

test('every refusal is covered by a case above', () => {
  const reached = new Set([...resolves, ...aborts, ...supersedes].map(([, refusal]) => refusal));
  assert.deepEqual(
    commandRefusals.filter((refusal) => !reached.has(refusal)),
    [],
  );
});

test('the example in a refusal is accepted once its placeholders are filled in', () => {
  const filled = { by: 'Anna', reason: 'seen it' };
  const parsed = (json: string) => ({ ...(JSON.parse(json) as object), ...filled });
  assert.ok('counts' in validateResolve(parsed(resolvePayload(blocked)), stuck, now));
  assert.ok('counts' in validateAbort(parsed(abortPayload), running, now));
  const times = { issued: now, expires: '2026-11-22T13:00:00Z', signature: 'to be checked' };
  assert.ok('counts' in validateAbort({ ...parsed(payloadFor(signedRun, stop)), ...times }, signedRun, now));
});
