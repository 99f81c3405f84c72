import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { runCommandLine } from '../../../client/command-line.ts';
import { brokenCluster } from '../../activities/simulator/state.ts';
import { fakeConsole } from '../../client/support/console.ts';
import { until } from '../support/processes.ts';
import { untilApprovalRequest } from '../support/recoveries.ts';
import { serveClusters } from '../support/served-clusters.ts';

describe('an outage of Temporal while a recovery is followed', { timeout: 300_000 }, () => {
  const recoveries = serveClusters(['outage']);

  it('is reported once, and `cpr approve --wait` continues automatically until the run finishes', async () => {
    const { server } = recoveries.temporal;
    const env = { TEMPORAL_ADDRESS: server.address, TEMPORAL_CONFIG_FILE: '/nonexistent/temporal.toml' };
    const terminal = fakeConsole({ env, io: { now: Date.now } });
    const simulator = recoveries.host(brokenCluster('outage'));
    simulator.intercept('restartKubelet', async (perform, call) => {
      if (call === 1) {
        await recoveries.temporal.killServer();
        await until(() => terminal.err().includes('Retrying.'));
        await recoveries.temporal.startServerAgain();
      }
      return perform();
    });
    const { digest = '' } = await untilApprovalRequest(await recoveries.start(simulator.cluster));
    const words = ['approve', 'outage', '--digest', digest, '--wait'];
    const code = await runCommandLine(words, terminal.io, { inventory: async () => undefined, pollMs: 50 });
    assert.equal(code, 0, terminal.err());
    assert.match(terminal.out(), /outage: recovered/);
    const stderr = terminal.err().replace(/\s+/g, ' ');
    assert.match(stderr, /Temporal stopped responding at .*No progress is lost\. Retrying\./);
    assert.doesNotMatch(stderr, /Try again/);
  });
});
