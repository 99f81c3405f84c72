import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { CancelledFailure } from '@temporalio/common';
import { MockActivityEnvironment } from '@temporalio/testing';
import { DefaultLogger } from '@temporalio/worker';
import pLimit from 'p-limit';
import { limitChecks } from '../../worker/interceptors/limit-checks.ts';

const logger = new DefaultLogger('ERROR');

/** A worker with room for two looks; each look lasts until it is told to end. */
function worker() {
  const places = pLimit(2);
  const begun: string[] = [];
  return {
    begun,
    start: (name: string, workflowType = 'HealthCheck') => {
      const info = { workflowType };
      const environment = new MockActivityEnvironment(info, { interceptors: [limitChecks(places)], logger });
      const { promise, resolve } = Promise.withResolvers<void>();
      const ended = environment.run(async () => {
        begun.push(name);
        await promise;
      });
      return { ended, end: resolve, cancel: () => environment.cancel() };
    },
  };
}

const turn = () => new Promise(setImmediate);

describe('the looks of a fleet', () => {
  it('wait for each other, in their order', async () => {
    const { begun, start } = worker();
    const [first, second, third, fourth] = ['a', 'b', 'c', 'd'].map((name) => start(name));
    await turn();
    assert.deepEqual(begun, ['a', 'b']);
    second!.end();
    await second!.ended;
    await turn();
    assert.deepEqual(begun, ['a', 'b', 'c']);
    for (const look of [first, third, fourth]) look!.end();
    await Promise.all([first, third, fourth].map((look) => look!.ended));
    assert.deepEqual(begun, ['a', 'b', 'c', 'd']);
  });

  it('never hold up a recovery', async () => {
    const { begun, start } = worker();
    const looks = ['a', 'b', 'c'].map((name) => start(name));
    const recovery = start('recovery', 'EtcdRecovery');
    await turn();
    assert.deepEqual(begun.toSorted(), ['a', 'b', 'recovery']);
    for (const each of [...looks, recovery]) each.end();
    await Promise.all([...looks, recovery].map(({ ended }) => ended));
  });

  it('take no place when they are cancelled while they wait', async () => {
    const { begun, start } = worker();
    const [first, second, third, fourth] = ['a', 'b', 'c', 'd'].map((name) => start(name));
    await turn();
    third!.cancel();
    await assert.rejects(third!.ended, CancelledFailure);
    first!.end();
    second!.end();
    fourth!.end();
    await fourth!.ended;
    assert.deepEqual(begun, ['a', 'b', 'd']);
  });
});
