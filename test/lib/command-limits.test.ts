import assert from 'node:assert/strict';
import { test } from 'node:test';
import { watchLimits } from '../../lib/command-limits.ts';

test('output extends the timeout, but only up to the maximum', (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const cuts: unknown[] = [];
  using watcher = watchLimits({ timeoutMs: 10_000, maxMs: 40_000 }, (cut) => cuts.push(cut));
  for (const _ of [1, 2, 3, 4]) {
    t.mock.timers.tick(9000);
    watcher.admit(Buffer.from('progress'));
  }
  assert.deepEqual(cuts, []);
  t.mock.timers.tick(4000);
  assert.deepEqual(cuts, ['timed out after 40 s']);
});
