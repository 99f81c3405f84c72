import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ApprovalRequest, ApprovalResponse } from '../../../domain/approvals/approval.ts';
import { unreadable } from '../../../domain/approvals/input.ts';
import { type ApprovalRefusal, approvalRefusals } from '../../../domain/approvals/refusals.ts';
import { approvalPayload, validateResponse } from '../../../domain/approvals/validate-response.ts';
import { cast, gate, now, vote, withdrawn } from '../../support/gates.ts';

function refusalOf(input: unknown, at: ApprovalRequest | undefined = gate()): ApprovalRefusal | 'counts' {
  const judged = validateResponse(input, at, now);
  return 'counts' in judged ? 'counts' : judged.refused;
}

const counted: [string, unknown, ApprovalRequest][] = [
  ['an approval', vote, gate()],
  ['a rejection', { ...vote, decision: 'reject' }, gate()],
  ['a response that has not expired', { ...vote, issued: now, expires: '2026-11-22T12:00:01Z' }, gate()],
  ['a response with surrounding whitespace', { ...vote, gate: ' plan-2 ', by: ' Anna\n' }, gate()],
  ['a response with a signature, which open mode ignores', { ...vote, signature: 'x' }, gate()],
  ['an approval from a second person', { ...vote, by: 'Ben' }, gate({ votesNeeded: 2, votes: [cast] })],
  ['an approval with the cluster name typed in', { ...vote, cluster: 'lab' }, gate({ risk: 'irreversible' })],
  [
    'a rejection of an irreversible plan without the cluster name',
    { ...vote, decision: 'reject', cluster: "<type the cluster's name>" },
    gate({ risk: 'irreversible' }),
  ],
  ['a response with the correct subject', { ...vote, ...gate().subject }, gate()],
  [
    'a response from a clock that is ahead within the tolerance',
    { ...vote, issued: '2026-11-22T12:02:00Z' },
    gate(),
  ],
  ['a response that expired within the tolerance', { ...vote, expires: '2026-11-22T11:58:01Z' }, gate()],
  ['a withdrawal', { ...vote, decision: 'withdraw' }, gate({ votesNeeded: 2, votes: [cast] })],
  [
    'a withdrawal of the last approval, before the first change',
    { ...vote, decision: 'withdraw' },
    gate({ votes: [cast] }),
  ],
  [
    'a rejection of an approved plan, before the first change',
    { ...vote, by: 'Ben', decision: 'reject' },
    gate({ votes: [cast] }),
  ],
  [
    'a new approval after a withdrawal',
    { ...vote, reason: 'seen again' },
    gate({ votesNeeded: 2, votes: withdrawn }),
  ],
  [
    'a rejection by a person who has approved',
    { ...vote, decision: 'reject' },
    gate({ votesNeeded: 2, votes: [cast] }),
  ],
];

for (const [name, input, at] of counted) {
  test(`a response is accepted: ${name}`, () => assert.equal(refusalOf(input, at), 'counts'));
}

test('an accepted response has only the known fields, trimmed', () => {
  const judged = validateResponse({ ...vote, by: '  Anna ', signature: 'x' }, gate(), now);
  assert.deepEqual(judged, { counts: vote });
});

test('a response encoded by an unknown codec is refused with that reason', () => {
  const judged = validateResponse(unreadable, gate(), now);
  assert.ok('refused' in judged);
  assert.match(judged.sentence, /cannot be decoded.*the CLI profile uses a codec/);
});

const refused: [string, ApprovalRefusal, unknown, ApprovalRequest?][] = [
  ['nothing was sent', 'MalformedVote', undefined],
  ['null', 'MalformedVote', null],
  ['the JSON was sent as text', 'MalformedVote', JSON.stringify(vote)],
  ['a list', 'MalformedVote', [vote]],
  ['bytes', 'MalformedVote', new Uint8Array(9)],
  ['an empty object', 'MalformedVote', {}],
  ['no decision', 'MalformedVote', { ...vote, decision: undefined }],
  ['a number as the name', 'MalformedVote', { ...vote, by: 7 }],
  ['a misspelled expiry field', 'MalformedVote', { ...vote, expire: now }],
  ['an expiry that is not a time', 'MalformedVote', { ...vote, expires: 'soon' }],
  ['an expiry that is only a year', 'MalformedVote', { ...vote, expires: '2027' }],
  ['an expiry without a time zone', 'MalformedVote', { ...vote, expires: '2026-11-22T12:00:01' }],
  ['an overlong reason', 'MalformedVote', { ...vote, reason: 'x'.repeat(100_000) }],
  ['the previous request ID', 'WrongGate', { ...vote, gate: 'plan-1' }],
  ['an empty request ID', 'WrongGate', { ...vote, gate: '' }],
  ['a different nonce', 'WrongNonce', { ...vote, nonce: 'guess' }],
  ['an empty nonce', 'WrongNonce', { ...vote, nonce: '' }],
  ['a capitalized decision', 'UnknownDecision', { ...vote, decision: 'Approve' }],
  ['yes', 'UnknownDecision', { ...vote, decision: 'yes' }],
  ['an empty name', 'NoName', { ...vote, by: '' }],
  ['a missing name', 'NoName', { ...vote, by: undefined, name: undefined } satisfies unknown],
  ['a name of invisible characters', 'NoName', { ...vote, by: '\u200B \u2060' }],
  ['the placeholder as the name', 'NoName', { ...vote, by: '<your name>' }],
  ['no reason', 'NoReason', { ...vote, reason: ' ' }],
  ['the placeholder as the reason', 'NoReason', { ...vote, reason: '<why>' }],
  [
    'a response that expired beyond the tolerance',
    'VoteExpired',
    { ...vote, expires: '2026-11-22T11:58:00Z' },
  ],
  ['a response from the future', 'IssuedInFuture', { ...vote, issued: '2026-11-22T12:02:01Z' }],
  [
    'a response that expires before it is issued',
    'MalformedVote',
    { ...vote, issued: now, expires: '2026-11-22T11:59:59Z' },
  ],
  ['an abort sent as an approval', 'WrongKind', { ...vote, kind: 'abort' }],
  ['a response for another cluster', 'ForeignCluster', { ...vote, cluster: 'lab-2' }],
  ['a response for another workflow', 'ForeignRun', { ...vote, workflow: 'recovery/lab-2' }],
  ['a response for an earlier run', 'ForeignRun', { ...vote, firstRun: 'of-before' }],
  ['a response for another plan', 'StalePlan', { ...vote, plan: 'e'.repeat(64) }],
  [
    'an irreversible plan without the cluster name',
    'ClusterNotTyped',
    { ...vote, cluster: "<type the cluster's name>" },
    gate({ risk: 'irreversible' }),
  ],
  ['the wrong cluster name', 'ForeignCluster', { ...vote, cluster: 'lab-2' }, gate({ risk: 'break-glass' })],
  ['a replay of a withdrawn approval', 'ReplayedVote', vote, gate({ votesNeeded: 2, votes: withdrawn })],
  [
    'a replay of the withdrawal after a new approval',
    'ReplayedVote',
    { ...vote, decision: 'withdraw', reason: 'wrong node' },
    gate({ votesNeeded: 2, votes: [...withdrawn, { ...cast, reason: 'seen again' }] }),
  ],
  [
    'a withdrawal by a person who has not approved',
    'NothingToWithdraw',
    { ...vote, by: 'Ben', decision: 'withdraw' },
    gate({ votesNeeded: 2, votes: [cast] }),
  ],
  [
    'a withdrawal after the first change',
    'GateClosed',
    { ...vote, decision: 'withdraw' },
    gate({ votes: [cast], closed: 'its plan is being executed' }),
  ],
  [
    'an approval of a request with too many responses',
    'TooManyVotes',
    { ...vote, by: 'Ben' },
    gate({ votesNeeded: 2, votes: Array.from({ length: 100 }, () => withdrawn[0]!) }),
  ],
  ['the same person again', 'DuplicateVote', vote, gate({ votesNeeded: 2, votes: [cast] })],
  [
    'the same person, spelled differently',
    'DuplicateVote',
    { ...vote, by: 'ANNA\u200B' },
    gate({ votesNeeded: 2, votes: [cast] }),
  ],
  [
    'a request that already has enough approvals',
    'GateClosed',
    { ...vote, by: 'Ben' },
    gate({ votes: [cast] }),
  ],
  [
    'a request that was rejected',
    'GateClosed',
    { ...vote, by: 'Ben' },
    gate({ votesNeeded: 2, votes: [{ ...cast, decision: 'reject' }] }),
  ],
  ['a request at its deadline', 'GateClosed', vote, gate({ deadline: now })],
];

for (const [name, refusal, input, at] of refused) {
  test(`a response is refused as ${refusal}: ${name}`, () => {
    const withoutUndefined =
      typeof input === 'object' && input !== null && !Array.isArray(input) ? clean(input) : input;
    const judged = validateResponse(withoutUndefined, at ?? gate(), now);
    assert.equal('counts' in judged ? 'counts' : judged.refused, refusal);
    assert.ok('refused' in judged && judged.sentence.length < 200, 'the message fits a small dialog');
    assert.ok(
      'refused' in judged && judged.expected === approvalPayload(at ?? gate()),
      'the expected input can be pasted',
    );
  });
}

test('a response is refused when no approval request is open', () => {
  const judged = validateResponse(vote, undefined, now);
  assert.equal('refused' in judged && judged.refused, 'NoGateOpen');
});

test('every refusal is covered by a case above', () => {
  // NoSignature is covered in signed-response.test.ts.
  const beside: ApprovalRefusal[] = ['NoGateOpen', 'NoSignature'];
  const reached = new Set([...refused.map(([, refusal]) => refusal), ...beside]);
  assert.deepEqual(
    approvalRefusals.filter((refusal) => !reached.has(refusal)),
    [],
  );
});

test('the example in a refusal is accepted once its placeholders are filled in', () => {
  const filled = {
    ...(JSON.parse(approvalPayload(gate())) as ApprovalResponse),
    by: 'Anna',
    reason: 'seen it',
  };
  assert.equal(refusalOf(filled), 'counts');
  const rejection = {
    ...(JSON.parse(approvalPayload(gate(), 'reject')) as ApprovalResponse),
    by: 'Anna',
    reason: 'not now',
  };
  assert.deepEqual(validateResponse(rejection, gate(), now), { counts: rejection });
  const severe = gate({ risk: 'irreversible' });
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
