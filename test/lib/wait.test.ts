import assert from 'node:assert/strict';
import { test } from 'node:test';
import { poll, retry, sleepUnlessAborted } from '../../lib/wait.ts';

function counter(): () => number {
  let count = 0;
  return () => ++count;
}

test('poll returns the first accepted result, and reports each earlier one', async () => {
  const reported: number[] = [];
  const onWait = (count: number) => void reported.push(count);
  assert.equal(await poll(counter(), { until: (count) => count === 3, onWait, everyMs: 0 }), 3);
  assert.deepEqual(reported, [1, 2]);
});

test('poll returns the last result at a limit, without another delay', async () => {
  const never = { until: () => false, everyMs: 0 };
  assert.equal(await poll(counter(), { ...never, maxTries: 4 }), 4);
  assert.equal(await poll(counter(), { ...never, timeoutMs: -1, everyMs: 60_000 }), 1);
});

test('a delay can depend on the number of attempts so far', async (t) => {
  const everyMs = t.mock.fn((_tries: number) => 0);
  await poll(() => false, { everyMs, maxTries: 3 });
  assert.deepEqual(
    everyMs.mock.calls.map((call) => call.arguments),
    [[1], [2]],
  );
});

test('an abort interrupts a delay', async () => {
  const signal = AbortSignal.abort();
  await assert.rejects(
    poll(() => false, { everyMs: 60_000, signal }),
    { name: 'AbortError' },
  );
  await sleepUnlessAborted(60_000, signal);
});

test('retry throws the last error, or the first that is not retryable', async () => {
  const next = counter();
  const fail = () => Promise.reject(new Error(`try ${next()}`));
  await assert.rejects(retry(fail, { when: () => true, maxTries: 3, everyMs: 0 }), /try 3/);
  await assert.rejects(retry(fail, { when: () => false, everyMs: 0 }), /try 4/);
  assert.equal(await retry(async () => 0, { when: () => true, everyMs: 60_000 }), 0);
});
