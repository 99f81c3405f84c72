import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ApplicationFailure } from '@temporalio/common';
import { clusterQueue, runbookQueue } from '../../../workflows/messages.ts';
import { brokenCluster } from '../../activities/simulator/state.ts';
import { serveClusters } from '../support/served-clusters.ts';
import { startTestTemporal } from '../support/temporal.ts';

const cluster = 'standalone';

function optionsFor(id: string, taskQueue = clusterQueue(cluster)) {
  const input = { cluster, node: 'master-1', runId: 'run', scripts: {}, attempt: 1 };
  return { id, taskQueue, args: [input], startToCloseTimeout: '1m', retry: { maximumAttempts: 1 } } as const;
}

describe('An activity that is started outside a workflow', () => {
  // As on a server with the default configuration.
  const recoveries = serveClusters([cluster], {}, ['activity.enableStandalone=true']);

  for (const [activity, taskQueue] of [
    ['restartKubelet'],
    ['observeControlPlane'],
    ['diagnoseObservation', runbookQueue],
  ] as const) {
    it(`is refused by the worker: ${activity}`, async () => {
      const simulator = recoveries.host(brokenCluster(cluster));
      await assert.rejects(
        recoveries.temporal.client.activity.execute(activity, optionsFor(activity, taskQueue)),
        ({ cause }: Error) => cause instanceof ApplicationFailure && cause.type === 'ActivityNotAllowed',
      );
      assert.deepEqual(simulator.calls, []);
    });
  }

  it('is not accepted by the server of cpr dev and cpr rescue', async (t) => {
    const temporal = await startTestTemporal();
    t.after(() => temporal.close());
    await assert.rejects(
      temporal.client.activity.start('restartKubelet', optionsFor('restart')),
      ({ cause }: Error) => /standalone activity is disabled/i.test(String(cause)),
    );
  });
});
