import assert from 'node:assert/strict';
import { test } from 'node:test';
import { truncateToFit } from '../../../workflows/temporal/payload-limits.ts';

const bytesOf = (value: object) => Buffer.byteLength(JSON.stringify(value));

test('a result of typical size is unchanged', () => {
  const usual = {
    state: { timeline: Array.from({ length: 400 }, () => 'é'.repeat(600)) },
    report: 'x'.repeat(500_000),
  };
  assert.deepEqual(truncateToFit(usual), usual);
});

test('an oversized result loses only the ends of its longest lists and strings', () => {
  const large = {
    status: 'healed',
    evidence: Array.from({ length: 30_000 }, (_, index) => `${index}: ${'é'.repeat(50)}`),
    report: '# Incident\n'.repeat(200_000),
  };
  const cut = truncateToFit(large);
  assert.ok(bytesOf(large) > 2 ** 21 && bytesOf(cut) < 2 ** 21);
  assert.equal(cut.status, 'healed');
  assert.deepEqual(cut.evidence, large.evidence.slice(0, 1_000));
  assert.match(cut.report, /^# Incident\n[^]*too large for Temporal\)$/);
});

test('a result that is large in every part still fits', () => {
  const part = Array.from({ length: 900 }, () => '\u{1F9EF}'.repeat(9_000));
  assert.ok(bytesOf(truncateToFit({ one: part, other: part })) < 2 ** 21);
});
