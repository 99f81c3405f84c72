import { syncBuiltinESMExports } from 'node:module';
import { after, before, mock, type Mock } from 'node:test';
import timers from 'node:timers/promises';

const SPEEDUP = 10;

/**
 * Shortens the pauses between polls and retries for the enclosing suite; timeouts and the clock stay real. The mock is
 * process-wide, so use it only in a suite that does not run concurrently with another one.
 */
export function shortenPauses(): void {
  const sleep = timers.setTimeout;
  let mocked: Mock<typeof sleep> | undefined;
  const shortSleep: typeof sleep = (ms = 1, value, options) => sleep(ms / SPEEDUP, value, options);
  before(() => {
    mocked = mock.method(timers, 'setTimeout', shortSleep);
    syncBuiltinESMExports();
  });
  after(() => {
    mocked?.mock.restore();
    syncBuiltinESMExports();
  });
}
