import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  approvalRequestStateAt,
  maxResponses,
  missingApprovals,
  type RecordedResponse,
  remember,
  requiredApprovals,
  rulesChanged,
} from '../../../domain/approvals/approval.ts';
import { validateResponse } from '../../../domain/approvals/validate-response.ts';
import { defaultPolicy } from '../../../domain/run/policy/policy.ts';
import { approval, approvalRequest, now, recorded, withdrawn } from '../../support/approvals/approvals.ts';
import { decide } from '../../support/decisions.ts';
import { incidentOn } from '../../support/observations.ts';

test('two approvals from the requester alone are not enough, even if the second was accepted', () => {
  const two = approvalRequest({
    votesNeeded: 2,
    votes: [
      { ...recorded, by: 'Ada' },
      { ...recorded, by: 'ada\u200B' },
    ],
  });
  assert.deepEqual([missingApprovals(two), approvalRequestStateAt(two, now)], [1, 'open']);
  const second = validateResponse({ ...approval, by: 'ada' }, { ...two, votes: two.votes.slice(0, 1) }, now);
  assert.equal('refused' in second && second.refused, 'DuplicateVote');
  assert.equal(
    approvalRequestStateAt({ ...two, votes: [{ ...recorded, by: 'Ada' }, recorded] }, now),
    'approved',
  );
  assert.equal(
    approvalRequestStateAt(approvalRequest({ votes: [{ ...recorded, by: 'Ada' }] }), now),
    'approved',
    'the requester may give one approval',
  );
});

test('a withdrawn approval does not count', () => {
  assert.equal(missingApprovals(approvalRequest({ votes: withdrawn })), 1);
  assert.equal(approvalRequestStateAt(approvalRequest({ votes: withdrawn }), now), 'open');
});

test('approvals given under different rules are not valid', () => {
  const verdict = decide(incidentOn('master-1'));
  assert.ok(verdict.kind === 'proceed');
  const open = { ...defaultPolicy, approvals: 'open' as const };
  assert.equal(rulesChanged(open, verdict.plan, approvalRequest()), undefined);
  assert.match(
    rulesChanged({ ...open, approvals: 'signed' }, verdict.plan, approvalRequest()) ?? '',
    /from open to signed/,
  );
  const more = { ...open, votes: { ...open.votes, irreversible: 2 } };
  assert.match(rulesChanged(more, verdict.plan, approvalRequest()) ?? '', /from 1 to 2/);
});

test('a request stays open until it is approved, rejected or expired; a timeout never approves it', () => {
  const two = approvalRequest({ votesNeeded: 2 });
  assert.deepEqual([missingApprovals(two), approvalRequestStateAt(two, now)], [2, 'open']);
  assert.equal(approvalRequestStateAt({ ...two, votes: [recorded] }, now), 'open');
  assert.equal(
    approvalRequestStateAt({ ...two, votes: [recorded, { ...recorded, by: 'Ben' }] }, now),
    'approved',
  );
  assert.equal(
    approvalRequestStateAt(
      { ...two, votes: [recorded, { ...recorded, by: 'Ben', decision: 'reject' }] },
      now,
    ),
    'rejected',
  );
  assert.equal(approvalRequestStateAt({ ...two, votes: [recorded] }, two.deadline), 'expired');
  assert.equal(
    approvalRequestStateAt(approvalRequest({ deadline: 'never' }), now),
    'expired',
    'an invalid deadline counts as expired',
  );
});

test('a policy that requires no approvals still needs one', () => {
  assert.equal(missingApprovals(approvalRequest({ votesNeeded: 0 })), 1);
  assert.equal(approvalRequestStateAt(approvalRequest({ votesNeeded: 0 }), now), 'open');
});

test('the riskiest step determines how many approvals a plan needs', () => {
  const verdict = decide(incidentOn('master-1'));
  assert.ok(verdict.kind === 'proceed');
  const policy = { ...defaultPolicy, votes: { reversible: 1, irreversible: 3, breakGlass: 5 } };
  assert.equal(requiredApprovals(verdict.plan, policy), 3);
  const safe = { ...verdict.plan, steps: verdict.plan.steps.filter(({ risk }) => risk === 'reversible') };
  assert.equal(requiredApprovals(safe, policy), 1);
  const severe = structuredClone(verdict.plan);
  for (const step of severe.steps) step.risk = 'break-glass';
  assert.equal(requiredApprovals(severe, policy), 5);
});

/** Approvals that were each withdrawn again. */
function withdrawnApprovals(count: number): RecordedResponse[] {
  return Array.from({ length: count }, (_, index) => ({
    ...recorded,
    reason: `seen ${index}`,
    withdrawnAt: now,
  }));
}

function refusal(decision: string, responses: RecordedResponse[], by = 'Ben'): string {
  const result = validateResponse(
    { ...approval, by, decision },
    approvalRequest({ votesNeeded: 2, votes: responses }),
    now,
  );
  return 'refused' in result ? result.refused : 'counts';
}

test('a request with too many responses refuses approvals but accepts a withdrawal or a rejection', () => {
  const full = [...withdrawnApprovals(maxResponses - 1), recorded];
  assert.equal(refusal('approve', full.slice(1)), 'counts');
  assert.equal(refusal('approve', full), 'TooManyVotes');
  assert.equal(refusal('reject', full), 'counts');
  assert.equal(refusal('withdraw', full, recorded.by), 'counts');
});

test('the report keeps a limited number of responses and drops withdrawn approvals first', () => {
  const responses: RecordedResponse[] = [];
  remember(responses, recorded);
  for (const each of withdrawnApprovals(1_000)) remember(responses, each);
  assert.equal(responses.length, 200);
  assert.equal(responses[0], recorded);
  assert.equal(responses.at(-1)?.reason, 'seen 999');
});
