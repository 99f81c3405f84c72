import assert from 'node:assert/strict';
import { it } from 'node:test';
import { createPacer } from '../../../activities/notify/notify.ts';

it("messages take turns at each target, within its service's rate limit", () => {
  let now = 0;
  const reserve = createPacer(() => now);
  const burst = (name: string, kind: Parameters<typeof reserve>[1]) =>
    [0, 1, 2].map(() => reserve(name, kind));
  assert.deepEqual(burst('ops', 'slack'), [0, 1_000, 2_000]);
  assert.deepEqual(burst('other', 'slack'), [0, 1_000, 2_000]);
  assert.deepEqual(burst('hook', 'json'), [0, 0, 0]);
  now = 60_000;
  assert.deepEqual(burst('ops', 'slack'), [0, 1_000, 2_000]);
});
