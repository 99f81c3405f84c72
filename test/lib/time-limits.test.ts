import assert from 'node:assert/strict';
import { test } from 'node:test';
import { adaptToSpeed, raised, raisedGently, useTimeLimits } from '../../lib/time-limits.ts';

test('a slow master raises the limits of a command, and never lowers them', () => {
  const told: [string, number][] = [];
  using _ = useTimeLimits({ factor: 5, onSlow: (node, factor) => told.push([node, factor]) });
  for (const [node, ms] of Object.entries({ fast: 20, unknown: NaN, busy: 200, slow: 400, crawling: 9000 }))
    adaptToSpeed(node, ms);
  assert.deepEqual(Object.fromEntries(told), { busy: 5, slow: 8, crawling: 10 });
  assert.deepEqual([raised(3), raisedGently(3)], [30, 12]);
});

test("one slow master does not change the limits of a worker's other clusters", () => {
  adaptToSpeed('slow', 9000);
  assert.equal(raised(3), 3);
});
