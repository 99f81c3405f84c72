import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { stateQuery } from '../../../../workflows/messages.ts';
import type { Simulator } from '../../../activities/simulator/simulator.ts';
import { healthyCluster, nodeIn, type SimulatedNode } from '../../../activities/simulator/state.ts';
import { abort, approve } from '../../support/approvals/commands.ts';
import { type Recovery, untilBlocked, untilFinished } from '../../support/recoveries.ts';
import { serveClusters } from '../../support/served-clusters.ts';

const because = { by: 'grace', reason: 'wrong window' };
const leftRunId = '0b1c2d3e4f50';

describe('Aborting Cleanup', { concurrency: 3, timeout: 540_000 }, () => {
  const recoveries = serveClusters(['half-cleaned', 'late']);

  /** A Cleanup run with two irreversible steps and the final verification. */
  async function clean(name: string): Promise<{ simulator: Simulator; node: SimulatedNode; run: Recovery }> {
    const simulator = recoveries.host(healthyCluster(name));
    const node = nodeIn(simulator.cluster, 'master-1');
    node.backups[leftRunId] = { sha256: 'de'.repeat(32), kind: 'rejected' };
    node.bootstrap = { sha256: '0a'.repeat(32), kind: 'temporary', by: leftRunId };
    const run = await recoveries.start({ name }, {}, 'Cleanup');
    return { simulator, node, run };
  }

  it('the outcome names the completed steps that are not rolled back', async () => {
    const { simulator, node, run } = await clean('half-cleaned');
    simulator.fail('concludeRun', 'NodeScriptFailed');
    await approve(run);
    await untilBlocked(run);
    await abort(run, because);
    const { outcome } = await untilFinished(run);
    assert.equal(outcome.status, 'aborted');
    assert.equal(node.bootstrap.kind, 'durable', 'the first step was carried out');
    assert.match(outcome.sentence, /not rolled back: bootstrap\./);
    assert.match(outcome.handOver ?? '', /"cpr clean half-cleaned"/);
  });

  it('an abort during the last step comes too late, and the outcome reports that', async () => {
    const { simulator, run } = await clean('late');
    simulator.intercept('observeControlPlane', async (perform) => {
      const { phase } = await run.query(stateQuery);
      if (phase === 'verifying') await abort(run, because);
      return await perform();
    });
    await approve(run);
    const { outcome } = await untilFinished(run);
    assert.equal(outcome.status, 'healed');
    assert.match(outcome.sentence, /abort by grace \(wrong window\) came too late/);
  });
});
