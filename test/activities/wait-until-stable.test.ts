import assert from 'node:assert/strict';
import { it } from 'node:test';
import { delayBeforeCheck } from '../../activities/wait-until-stable.ts';

const timing = { pollMs: 3000, soakMs: 60_000 };

it('a wait checks often at first, and then backs off to its interval', () => {
  const delays = [0, 4000, 600_000].map((waitedMs) => delayBeforeCheck(timing, waitedMs, undefined));
  assert.deepEqual(delays, [250, 1000, 3000]);
});

it('the last check of a soak is at its end', () => {
  const delays = [0, 59_000, 61_000].map((stableMs) => delayBeforeCheck(timing, stableMs, stableMs));
  assert.deepEqual(delays, [3000, 1000, 0]);
});
