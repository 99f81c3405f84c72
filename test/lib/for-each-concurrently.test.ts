import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { forEachConcurrently } from '../../lib/for-each-concurrently.ts';

test('after an error, running items finish and no new item starts', async () => {
  const finished: string[] = [];
  const running = forEachConcurrently(['slow', 'bad', 'queued'], 2, async (item) => {
    if (item === 'bad') throw new Error(item);
    finished.push(await setTimeout(10, item));
  });
  await assert.rejects(running, /bad/);
  assert.deepEqual(finished, ['slow']);
});
