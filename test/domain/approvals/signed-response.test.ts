import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ApprovalRefusal } from '../../../domain/approvals/refusals.ts';
import {
  approvalPayload,
  validateApprover,
  validateResponse,
} from '../../../domain/approvals/validate-response.ts';
import { approval, approvalRequest, now, recorded } from '../../support/approvals/approvals.ts';

/** A request in signed mode, and a complete response whose signature has not been verified yet. */
const signedRequest = approvalRequest({ mode: 'signed', votesNeeded: 2 });
const signedResponse = {
  ...approval,
  ...signedRequest.subject,
  issued: now,
  expires: '2026-11-22T12:10:00Z',
  signature: '-----BEGIN SSH SIGNATURE-----',
};

const refusedUnchecked: [string, ApprovalRefusal, unknown][] = [
  ['no signature', 'NoSignature', approval],
  [
    'the placeholder as the signature',
    'NoSignature',
    { ...signedResponse, signature: '<what ssh-keygen wrote>' },
  ],
  ['an empty kind', 'WrongKind', { ...signedResponse, kind: '' }],
  ['an empty cluster', 'ForeignCluster', { ...signedResponse, cluster: ' ' }],
  ['an empty run', 'ForeignRun', { ...signedResponse, firstRun: '' }],
  ['an empty plan', 'StalePlan', { ...signedResponse, plan: '' }],
  ['no expiry', 'MalformedVote', { ...signedResponse, expires: undefined }],
  ['an overlong signature', 'MalformedVote', { ...signedResponse, signature: 'x'.repeat(16_001) }],
];

for (const [name, refusal, input] of refusedUnchecked) {
  test(`in signed mode a response is refused as ${refusal} before the signature check: ${name}`, () => {
    const result = validateResponse(JSON.parse(JSON.stringify(input)), signedRequest, now);
    assert.equal('counts' in result ? 'counts' : result.refused, refusal);
    assert.match('refused' in result ? result.expected : '', /cpr approve lab/);
  });
}

test('in signed mode a complete response reaches the signature check, and the page shows every field to sign', () => {
  assert.ok('counts' in validateResponse(signedResponse, signedRequest, now));
  const shown = JSON.parse(approvalPayload(signedRequest)) as Record<string, string>;
  const filled = { ...shown, by: 'Anna', reason: 'seen', issued: now, expires: now, signature: 'x' };
  assert.ok('counts' in validateResponse(filled, signedRequest, now));
  assert.ok(Object.values(shown).every((value) => typeof value === 'string'));
});

test('two names with one key count as one person, who can still reject and withdraw', () => {
  const signer = { principal: 'ben', key: 'SHA256:same' };
  const at = approvalRequest({
    mode: 'signed',
    votesNeeded: 2,
    votes: [{ ...recorded, proof: { principal: 'anna', key: 'SHA256:same' } }],
  });
  assert.equal(validateApprover({ ...approval, by: 'Ben' }, signer, at)?.[0], 'DuplicateVote');
  assert.equal(
    validateApprover({ ...approval, by: 'Ben' }, { ...signer, key: 'SHA256:other' }, at),
    undefined,
  );
  assert.equal(validateApprover({ ...approval, by: 'Ben', decision: 'reject' }, signer, at), undefined);
});
