import assert from 'node:assert/strict';
import { test } from 'node:test';
import { whyOutdated } from '../../worker/interceptors/recheck-guard.ts';

const recheck = { beganAt: 100_000, validUntil: 135_000 };

test('a recheck is valid until its limit, on a worker that was running when it began', () => {
  assert.equal(whyOutdated(recheck, 135_000, 35_000), undefined);
  assert.match(whyOutdated(recheck, 135_001, 3_600_000)!, /35 s ago/);
  assert.match(whyOutdated(recheck, 110_000, 9_999)!, /restarted/);
});
