import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { together } from '../../../lab/host/together.ts';

/** Runs until it is aborted, then cleans up. */
function endless(log: string[]): (signal: AbortSignal) => Promise<never> {
  return async (signal) => {
    await new Promise((resolve) => signal.addEventListener('abort', resolve));
    await Promise.resolve();
    log.push('cleaned up');
    throw signal.reason;
  };
}

const late = () => new Promise<string>((resolve) => setImmediate(resolve, 'late'));
const fails = () => Promise.reject(new Error('no network'));

describe('concurrent tasks', () => {
  it('return their results in input order', async () => {
    assert.deepEqual(await together<[string, number]>(undefined, [late, async () => 1]), ['late', 1]);
  });

  it('all finish before the first error is rethrown', async () => {
    const log: string[] = [];
    await assert.rejects(together(undefined, [endless(log), fails]), /no network/);
    assert.deepEqual(log, ['cleaned up']);
  });

  it('all finish after Ctrl-C', async () => {
    const log: string[] = [];
    const controller = new AbortController();
    const running = together(controller.signal, [endless(log), endless(log)]);
    controller.abort(new Error('interrupted'));
    await assert.rejects(running, /interrupted/);
    assert.equal(log.length, 2);
  });
});
