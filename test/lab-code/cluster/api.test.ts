import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ApiError, untilReady } from '../../../lab/cluster/api/client.ts';

/** Rejects with each status in turn, then resolves to `done`. */
function fakeServer(...statuses: number[]) {
  let requests = 0;
  const ask = () => {
    const status = statuses[requests++];
    return status === undefined ? Promise.resolve('done') : Promise.reject(new ApiError(status, `${status}`));
  };
  return { ask, asked: () => requests };
}

const retryOptions = { attempts: 3, everyMs: 1 };

test('a request is retried while the API server returns 429', async () => {
  const server = fakeServer(429, 429);
  assert.equal(await untilReady(server.ask, retryOptions), 'done');
  assert.equal(server.asked(), 3);
});

test('a request fails if the API server returns 429 on every attempt', async () => {
  const server = fakeServer(429, 429, 429);
  await assert.rejects(untilReady(server.ask, retryOptions), { status: 429 });
  assert.equal(server.asked(), 3);
});

test('a request is not retried after any other error, because it may have been applied', async () => {
  for (const status of [404, 409, 500, 503]) {
    const server = fakeServer(status);
    await assert.rejects(untilReady(server.ask, retryOptions), { status });
    assert.equal(server.asked(), 1);
  }
});
