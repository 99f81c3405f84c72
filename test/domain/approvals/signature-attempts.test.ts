import assert from 'node:assert/strict';
import { test } from 'node:test';
import { attemptLimits, type Attempts, spendAttempt } from '../../../domain/approvals/signature-attempts.ts';

const { atOnce, oneMoreEveryMs, votes, ofAnotherKind } = attemptLimits;
const at = Date.parse('2026-11-22T12:00:00Z');

function fresh(): Attempts {
  return { budgets: {} };
}

test('signature checks are limited to a burst, then one per interval, and a refusal says when to retry', () => {
  const attempts = fresh();
  for (let count = 0; count < atOnce; count++) assert.equal(spendAttempt(attempts, 'vote', at), undefined);
  assert.match(spendAttempt(attempts, 'vote', at) ?? '', /at 2026-11-22T12:01:00/);
  assert.ok(spendAttempt(attempts, 'vote', at + oneMoreEveryMs - 1));
  assert.equal(spendAttempt(attempts, 'vote', at + oneMoreEveryMs), undefined);
  assert.ok(spendAttempt(attempts, 'vote', at + oneMoreEveryMs));
});

test('unused checks do not accumulate', () => {
  const attempts = fresh();
  const later = at + 1_000 * oneMoreEveryMs;
  spendAttempt(attempts, 'vote', at);
  for (let count = 0; count < atOnce; count++) assert.equal(spendAttempt(attempts, 'vote', later), undefined);
  assert.ok(spendAttempt(attempts, 'vote', later));
});

test('a flood of approvals does not block an abort', () => {
  const attempts = fresh();
  for (let count = 0; count < 2 * atOnce; count++) spendAttempt(attempts, 'vote', at);
  assert.equal(spendAttempt(attempts, 'abort', at), undefined);
});

/** Counts the checks performed when one message is sent every minute. */
function flood(attempts: Attempts, kind: 'vote' | 'abort'): number {
  let checked = 0;
  for (let minute = 0; minute < 2 * votes; minute++)
    if (spendAttempt(attempts, kind, at + minute * oneMoreEveryMs) === undefined) checked += 1;
  return checked;
}

test('a run stops checking signatures before its history overflows, and says what to do', () => {
  const attempts = fresh();
  assert.equal(flood(attempts, 'vote'), votes);
  assert.match(spendAttempt(attempts, 'vote', at) ?? '', /reached its limit.*cpr abort/);
  assert.equal(flood(attempts, 'abort'), ofAnotherKind);
  assert.match(spendAttempt(attempts, 'abort', at) ?? '', /reached its limit.*cpr reject/);
});

test('the run can still be aborted after the limit for approvals is reached', () => {
  const attempts = fresh();
  flood(attempts, 'vote');
  for (const kind of ['abort', 'resolveStep', 'supersede'] as const)
    assert.equal(spendAttempt(attempts, kind, at), undefined, kind);
});
