import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { CancelledFailure } from '@temporalio/common';
import { MockActivityEnvironment } from '@temporalio/testing';
import { DefaultLogger } from '@temporalio/worker';
import pLimit from 'p-limit';
import { limitChecks, SLOT_MS } from '../../worker/interceptors/limit-checks.ts';

const logger = new DefaultLogger('ERROR');

/** A worker with two health check slots. Each activity runs until the test ends it. */
function worker() {
  const started: string[] = [];
  const semaphore = pLimit(2);
  return {
    started,
    start: (name: string, workflowType = 'HealthCheck', input: object = {}) => {
      const info = { workflowType, activityType: 'observeControlPlane' };
      const environment = new MockActivityEnvironment(info, {
        interceptors: [limitChecks(semaphore)],
        logger,
      });
      const { promise, resolve } = Promise.withResolvers<void>();
      const ended = environment.run(async (_input: object) => {
        started.push(name);
        await promise;
      }, input);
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

  it('never delay a recovery or a person', async () => {
    const { started, start } = worker();
    const checks = ['a', 'b', 'c'].map((name) => start(name));
    const recovery = start('recovery', 'EtcdRecovery');
    checks.push(start('diagnose', 'HealthCheck', { withinMs: 60_000 }));
    await nextTick();
    assert.deepEqual(started.toSorted(), ['a', 'b', 'diagnose', 'recovery']);
    for (const each of [...checks, recovery]) each.end();
    await Promise.all([...checks, recovery].map(({ ended }) => ended));
  });

  it('are not held up by unresponsive clusters', async (t) => {
    t.mock.timers.enable({ apis: ['setTimeout'] });
    const { started, start } = worker();
    const checks = ['dead-1', 'dead-2', 'healthy'].map((name) => start(name));
    await nextTick();
    assert.deepEqual(started, ['dead-1', 'dead-2']);
    t.mock.timers.tick(SLOT_MS);
    await nextTick();
    assert.deepEqual(started, ['dead-1', 'dead-2', 'healthy']);
    for (const check of checks) check.end();
    await Promise.all(checks.map(({ ended }) => ended));
  });

  it('are turned away if they would wait so long that they time out', async () => {
    const { started, start } = worker();
    const admitted = Array.from({ length: 8 }, (_, number) => start(`check-${number}`));
    await assert.rejects(start('late').ended, { type: 'WorkerBusy' });
    for (const check of admitted) check.end();
    await Promise.all(admitted.map(({ ended }) => ended));
    assert.equal(started.length, 8);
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
