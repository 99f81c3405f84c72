import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { CancelledFailure } from '@temporalio/common';
import { MockActivityEnvironment } from '@temporalio/testing';
import { DefaultLogger } from '@temporalio/worker';
import { heartbeating } from '../../activities/common/heartbeat.ts';
import { sleep } from '../../lib/wait.ts';

/** Suppresses the warning that Temporal logs for the expected failures. */
function quiet(): MockActivityEnvironment {
  return new MockActivityEnvironment({}, { logger: new DefaultLogger('ERROR') });
}

describe('heartbeating', () => {
  it('returns the result of the work, and sends heartbeats', async () => {
    const env = quiet();
    let beats = 0;
    env.on('heartbeat', () => (beats += 1));
    assert.equal(await env.run(() => heartbeating(async () => 42)), 42);
    assert.ok(beats >= 1);
  });

  it('beats once a minute if the timeout allows that', async (t) => {
    t.mock.timers.enable({ apis: ['setInterval'] });
    for (const [heartbeatTimeoutMs, expected] of [
      [5000, 121],
      [180_000, 3],
    ] as const) {
      const env = new MockActivityEnvironment({ heartbeatTimeoutMs });
      let beats = 0;
      env.on('heartbeat', () => (beats += 1));
      await env.run(() => heartbeating(async () => t.mock.timers.tick(120_000)));
      assert.equal(beats, expected);
    }
  });

  it('turns an AbortError after cancellation into CancelledFailure', async () => {
    const env = quiet();
    const running = env.run(() => heartbeating((signal) => sleep(60_000, signal)));
    setImmediate(() => env.cancel());
    await assert.rejects(running, (error) => error instanceof CancelledFailure);
  });

  it('passes other failures through', async () => {
    const env = quiet();
    const failing = env.run(() =>
      heartbeating(async () => {
        throw new Error('work failed');
      }),
    );
    await assert.rejects(failing, /work failed/);
  });
});
