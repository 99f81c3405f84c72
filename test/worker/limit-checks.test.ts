import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { CancelledFailure } from '@temporalio/common';
import { MockActivityEnvironment } from '@temporalio/testing';
import { DefaultLogger } from '@temporalio/worker';
import pLimit from 'p-limit';
import { limitChecks } from '../../worker/interceptors/limit-checks.ts';

const logger = new DefaultLogger('ERROR');

/** A worker with two health check slots. Each activity runs until the test ends it. */
function worker() {
  const started: string[] = [];
  const semaphore = pLimit(2);
  return {
    started,
    start: (name: string, workflowType = 'HealthCheck') => {
      const info = { workflowType };
      const environment = new MockActivityEnvironment(info, {
        interceptors: [limitChecks(semaphore)],
        logger,
      });
      const { promise, resolve } = Promise.withResolvers<void>();
      const ended = environment.run(async () => {
        started.push(name);
        await promise;
      });
      return { ended, end: resolve, cancel: () => environment.cancel() };
    },
  };
}

const nextTick = () => new Promise(setImmediate);

describe('concurrent health checks', () => {
  it('queue for a slot in order', async () => {
    const { started, start } = worker();
    const [first, second, third, fourth] = ['a', 'b', 'c', 'd'].map((name) => start(name));
    await nextTick();
    assert.deepEqual(started, ['a', 'b']);
    second!.end();
    await second!.ended;
    await nextTick();
    assert.deepEqual(started, ['a', 'b', 'c']);
    for (const check of [first, third, fourth]) check!.end();
    await Promise.all([first, third, fourth].map((check) => check!.ended));
    assert.deepEqual(started, ['a', 'b', 'c', 'd']);
  });

  it('never delay a recovery', async () => {
    const { started, start } = worker();
    const checks = ['a', 'b', 'c'].map((name) => start(name));
    const recovery = start('recovery', 'EtcdRecovery');
    await nextTick();
    assert.deepEqual(started.toSorted(), ['a', 'b', 'recovery']);
    for (const each of [...checks, recovery]) each.end();
    await Promise.all([...checks, recovery].map(({ ended }) => ended));
  });

  it('take no slot if they are canceled while waiting', async () => {
    const { started, start } = worker();
    const [first, second, third, fourth] = ['a', 'b', 'c', 'd'].map((name) => start(name));
    await nextTick();
    third!.cancel();
    await assert.rejects(third!.ended, CancelledFailure);
    first!.end();
    second!.end();
    fourth!.end();
    await fourth!.ended;
    assert.deepEqual(started, ['a', 'b', 'd']);
  });
});
