import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ApprovalRequest, ApprovalResponse } from '../../../domain/approvals/approval.ts';
import { unreadable } from '../../../domain/approvals/input.ts';
import { type ApprovalRefusal, approvalRefusals } from '../../../domain/approvals/refusals.ts';
import { approvalPayload, validateResponse } from '../../../domain/approvals/validate-response.ts';
import { approval, approvalRequest, now, recorded, withdrawn } from '../../support/approvals/approvals.ts';

function refusalOf(
  input: unknown,
  at: ApprovalRequest | undefined = approvalRequest(),
): ApprovalRefusal | 'counts' {
  const result = validateResponse(input, at, now);
  return 'counts' in result ? 'counts' : result.refused;
}

const accepted: [string, unknown, ApprovalRequest][] = [
  ['an approval', approval, approvalRequest()],
  ['a rejection', { ...approval, decision: 'reject' }, approvalRequest()],
  [
    'a response that has not expired',
    { ...approval, issued: now, expires: '2026-11-22T12:00:01Z' },
    approvalRequest(),
  ],
  [
    'a response with surrounding whitespace',
    { ...approval, gate: ' plan-2 ', by: ' Anna\n' },
    approvalRequest(),
  ],
  [
    'a response with a signature, which open mode ignores',
    { ...approval, signature: 'x' },
    approvalRequest(),
  ],
  [
    'an approval from a second person',
    { ...approval, by: 'Ben' },
    approvalRequest({ votesNeeded: 2, votes: [recorded] }),
  ],
  [
    'an approval with the cluster name typed in',
    { ...approval, cluster: 'lab' },
    approvalRequest({ risk: 'irreversible' }),
  ],
  [
    'a rejection of an irreversible plan without the cluster name',
    { ...approval, decision: 'reject', cluster: "<type the cluster's name>" },
    approvalRequest({ risk: 'irreversible' }),
  ],
  ['a response with the correct subject', { ...approval, ...approvalRequest().subject }, approvalRequest()],
  [
    'a response from a clock that is ahead within the tolerance',
    { ...approval, issued: '2026-11-22T12:02:00Z' },
    approvalRequest(),
  ],
  [
    'a response that expired within the tolerance',
    { ...approval, expires: '2026-11-22T11:58:01Z' },
    approvalRequest(),
  ],
  [
    'a withdrawal',
    { ...approval, decision: 'withdraw' },
    approvalRequest({ votesNeeded: 2, votes: [recorded] }),
  ],
  [
    'a withdrawal of the last approval, before the first change',
    { ...approval, decision: 'withdraw' },
    approvalRequest({ votes: [recorded] }),
  ],
  [
    'a rejection of an approved plan, before the first change',
    { ...approval, by: 'Ben', decision: 'reject' },
    approvalRequest({ votes: [recorded] }),
  ],
  [
    'a new approval after a withdrawal',
    { ...approval, reason: 'seen again' },
    approvalRequest({ votesNeeded: 2, votes: withdrawn }),
  ],
  [
    'a rejection by a person who has approved',
    { ...approval, decision: 'reject' },
    approvalRequest({ votesNeeded: 2, votes: [recorded] }),
  ],
];

for (const [name, input, at] of accepted) {
  test(`a response is accepted: ${name}`, () => assert.equal(refusalOf(input, at), 'counts'));
}

test('an accepted response has only the known fields, trimmed', () => {
  const result = validateResponse({ ...approval, by: '  Anna ', signature: 'x' }, approvalRequest(), now);
  assert.deepEqual(result, { counts: approval });
});

test('a response encoded by an unknown codec is refused with that reason', () => {
  const result = validateResponse(unreadable, approvalRequest(), now);
  assert.ok('refused' in result);
  assert.match(result.sentence, /codec/);
});

const refused: [string, ApprovalRefusal, unknown, ApprovalRequest?][] = [
  ['nothing was sent', 'MalformedVote', undefined],
  ['null', 'MalformedVote', null],
  ['the JSON was sent as text', 'MalformedVote', JSON.stringify(approval)],
  ['a list', 'MalformedVote', [approval]],
  ['bytes', 'MalformedVote', new Uint8Array(9)],
  ['an empty object', 'MalformedVote', {}],
  ['no decision', 'MalformedVote', { ...approval, decision: undefined }],
  ['a number as the name', 'MalformedVote', { ...approval, by: 7 }],
  ['a misspelled expiry field', 'MalformedVote', { ...approval, expire: now }],
  ['an expiry that is not a time', 'MalformedVote', { ...approval, expires: 'soon' }],
  ['an expiry that is only a year', 'MalformedVote', { ...approval, expires: '2027' }],
  ['an expiry without a time zone', 'MalformedVote', { ...approval, expires: '2026-11-22T12:00:01' }],
  ['an overlong reason', 'MalformedVote', { ...approval, reason: 'x'.repeat(100_000) }],
  ['the previous request ID', 'WrongGate', { ...approval, gate: 'plan-1' }],
  ['an empty request ID', 'WrongGate', { ...approval, gate: '' }],
  ['a different nonce', 'WrongNonce', { ...approval, nonce: 'guess' }],
  ['an empty nonce', 'WrongNonce', { ...approval, nonce: '' }],
  ['a capitalized decision', 'UnknownDecision', { ...approval, decision: 'Approve' }],
  ['yes', 'UnknownDecision', { ...approval, decision: 'yes' }],
  ['an empty name', 'NoName', { ...approval, by: '' }],
  ['a missing name', 'NoName', { ...approval, by: undefined, name: undefined } satisfies unknown],
  ['a name of invisible characters', 'NoName', { ...approval, by: '\u200B \u2060' }],
  ['the placeholder as the name', 'NoName', { ...approval, by: '<your name>' }],
  ['no reason', 'NoReason', { ...approval, reason: ' ' }],
  ['the placeholder as the reason', 'NoReason', { ...approval, reason: '<why>' }],
  [
    'a response that expired beyond the tolerance',
    'VoteExpired',
    { ...approval, expires: '2026-11-22T11:58:00Z' },
  ],
  ['a response from the future', 'IssuedInFuture', { ...approval, issued: '2026-11-22T12:02:01Z' }],
  [
    'a response that expires before it is issued',
    'MalformedVote',
    { ...approval, issued: now, expires: '2026-11-22T11:59:59Z' },
  ],
  ['an abort sent as an approval', 'WrongKind', { ...approval, kind: 'abort' }],
  ['a response for another cluster', 'ForeignCluster', { ...approval, cluster: 'lab-2' }],
  ['a response for another workflow', 'ForeignRun', { ...approval, workflow: 'recovery/lab-2' }],
  ['a response for an earlier run', 'ForeignRun', { ...approval, firstRun: 'of-before' }],
  ['a response for another plan', 'StalePlan', { ...approval, plan: 'e'.repeat(64) }],
  [
    'an irreversible plan without the cluster name',
    'ClusterNotTyped',
    { ...approval, cluster: "<type the cluster's name>" },
    approvalRequest({ risk: 'irreversible' }),
  ],
  [
    'the wrong cluster name',
    'ForeignCluster',
    { ...approval, cluster: 'lab-2' },
    approvalRequest({ risk: 'break-glass' }),
  ],
  [
    'a replay of a withdrawn approval',
    'ReplayedVote',
    approval,
    approvalRequest({ votesNeeded: 2, votes: withdrawn }),
  ],
  [
    'a replay of the withdrawal after a new approval',
    'ReplayedVote',
    { ...approval, decision: 'withdraw', reason: 'wrong node' },
    approvalRequest({ votesNeeded: 2, votes: [...withdrawn, { ...recorded, reason: 'seen again' }] }),
  ],
  [
    'a withdrawal by a person who has not approved',
    'NothingToWithdraw',
    { ...approval, by: 'Ben', decision: 'withdraw' },
    approvalRequest({ votesNeeded: 2, votes: [recorded] }),
  ],
  [
    'a withdrawal after the first change',
    'GateClosed',
    { ...approval, decision: 'withdraw' },
    approvalRequest({ votes: [recorded], closed: 'its plan is being executed' }),
  ],
  [
    'an approval of a request with too many responses',
    'TooManyVotes',
    { ...approval, by: 'Ben' },
    approvalRequest({ votesNeeded: 2, votes: Array.from({ length: 100 }, () => withdrawn[0]!) }),
  ],
  [
    'the same person again',
    'DuplicateVote',
    approval,
    approvalRequest({ votesNeeded: 2, votes: [recorded] }),
  ],
  [
    'the same person, spelled differently',
    'DuplicateVote',
    { ...approval, by: 'ANNA\u200B' },
    approvalRequest({ votesNeeded: 2, votes: [recorded] }),
  ],
  [
    'a request that already has enough approvals',
    'GateClosed',
    { ...approval, by: 'Ben' },
    approvalRequest({ votes: [recorded] }),
  ],
  [
    'a request that was rejected',
    'GateClosed',
    { ...approval, by: 'Ben' },
    approvalRequest({ votesNeeded: 2, votes: [{ ...recorded, decision: 'reject' }] }),
  ],
  ['a request at its deadline', 'GateClosed', approval, approvalRequest({ deadline: now })],
];

for (const [name, refusal, input, at] of refused) {
  test(`a response is refused as ${refusal}: ${name}`, () => {
    const withoutUndefined =
      typeof input === 'object' && input !== null && !Array.isArray(input) ? clean(input) : input;
    const result = validateResponse(withoutUndefined, at ?? approvalRequest(), now);
    assert.equal('counts' in result ? 'counts' : result.refused, refusal);
    assert.ok('refused' in result && result.sentence.length < 200, 'the message fits a small dialog');
    assert.ok(
      'refused' in result && result.expected === approvalPayload(at ?? approvalRequest()),
      'the expected input can be pasted',
    );
  });
}

test('a response is refused when no approval request is open', () => {
  const result = validateResponse(approval, undefined, now);
  assert.equal('refused' in result && result.refused, 'NoGateOpen');
});

test('every refusal is covered by a case above', () => {
  // NoSignature is covered in signed-response.test.ts.
  const coveredElsewhere: ApprovalRefusal[] = ['NoGateOpen', 'NoSignature'];
  const reached = new Set([...refused.map(([, refusal]) => refusal), ...coveredElsewhere]);
  assert.deepEqual(
    approvalRefusals.filter((refusal) => !reached.has(refusal)),
    [],
  );
});

test('the example in a refusal is accepted once its placeholders are filled in', () => {
  const filled = {
    ...(JSON.parse(approvalPayload(approvalRequest())) as ApprovalResponse),
    by: 'Anna',
    reason: 'seen it',
  };
  assert.equal(refusalOf(filled), 'counts');
  const rejection = {
    ...(JSON.parse(approvalPayload(approvalRequest(), 'reject')) as ApprovalResponse),
    by: 'Anna',
    reason: 'not now',
  };
  assert.deepEqual(validateResponse(rejection, approvalRequest(), now), { counts: rejection });
  const severe = approvalRequest({ risk: 'irreversible' });
  const unfilled = {
    ...(JSON.parse(approvalPayload(severe)) as ApprovalResponse),
    by: 'Anna',
    reason: 'seen it',
  };
  assert.equal(refusalOf(unfilled, severe), 'ClusterNotTyped');
  assert.equal(refusalOf({ ...unfilled, cluster: 'lab' }, severe), 'counts');
});

/** Drops undefined values, as JSON serialization does. */
function clean(input: object): unknown {
  if (ArrayBuffer.isView(input)) return input;
  return Object.fromEntries(Object.entries(input).filter(([, value]) => value !== undefined));
}
