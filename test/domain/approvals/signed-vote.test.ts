import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ApprovalRefusal } from '../../../domain/approvals/refusals.ts';
import {
  approvalPayload,
  validateApprover,
  validateResponse,
} from '../../../domain/approvals/validate-response.ts';
import { cast, gate, now, vote } from '../../support/gates.ts';

/** A request in signed mode, and a complete response whose signature has not been verified yet. */
const signedGate = gate({ mode: 'signed', votesNeeded: 2 });
const signedVote = {
  ...vote,
  ...signedGate.subject,
  issued: now,
  expires: '2026-11-22T12:10:00Z',
  signature: '-----BEGIN SSH SIGNATURE-----',
};

const refusedUnchecked: [string, ApprovalRefusal, unknown][] = [
  ['no signature', 'NoSignature', vote],
  [
    'the placeholder as the signature',
    'NoSignature',
    { ...signedVote, signature: '<what ssh-keygen wrote>' },
  ],
  ['an empty kind', 'WrongKind', { ...signedVote, kind: '' }],
  ['an empty cluster', 'ForeignCluster', { ...signedVote, cluster: ' ' }],
  ['an empty run', 'ForeignRun', { ...signedVote, firstRun: '' }],
  ['an empty plan', 'StalePlan', { ...signedVote, plan: '' }],
  ['no expiry', 'MalformedVote', { ...signedVote, expires: undefined }],
  ['an overlong signature', 'MalformedVote', { ...signedVote, signature: 'x'.repeat(16_001) }],
];

for (const [name, refusal, input] of refusedUnchecked) {
  test(`in signed mode a response is refused as ${refusal} before the signature check: ${name}`, () => {
    const judged = validateResponse(JSON.parse(JSON.stringify(input)), signedGate, now);
    assert.equal('counts' in judged ? 'counts' : judged.refused, refusal);
    assert.match('refused' in judged ? judged.expected : '', /cpr approve lab/);
  });
}

test('in signed mode a complete response reaches the signature check, and the page shows every field to sign', () => {
  assert.ok('counts' in validateResponse(signedVote, signedGate, now));
  const shown = JSON.parse(approvalPayload(signedGate)) as Record<string, string>;
  const filled = { ...shown, by: 'Anna', reason: 'seen', issued: now, expires: now, signature: 'x' };
  assert.ok('counts' in validateResponse(filled, signedGate, now));
  assert.ok(Object.values(shown).every((value) => typeof value === 'string'));
});

test('two names with one key count as one person, who can still reject and withdraw', () => {
  const proof = { principal: 'ben', key: 'SHA256:same' };
  const at = gate({
    mode: 'signed',
    votesNeeded: 2,
    votes: [{ ...cast, proof: { principal: 'anna', key: 'SHA256:same' } }],
  });
  assert.equal(validateApprover({ ...vote, by: 'Ben' }, proof, at)?.[0], 'DuplicateVote');
  assert.equal(validateApprover({ ...vote, by: 'Ben' }, { ...proof, key: 'SHA256:other' }, at), undefined);
  assert.equal(validateApprover({ ...vote, by: 'Ben', decision: 'reject' }, proof, at), undefined);
});
