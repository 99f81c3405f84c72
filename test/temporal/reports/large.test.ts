import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { brokenCluster } from '../../activities/simulator/state.ts';
import { startRecovery } from '../support/recoveries.ts';
import { serveClusters } from '../support/served-clusters.ts';

describe('A report that is too large for Temporal', { timeout: 120_000 }, () => {
  const recoveries = serveClusters(['large']);
  it('does not prevent its run from finishing', async () => {
    const simulator = recoveries.host(brokenCluster('large'));
    simulator.intercept('decideKubeletAuthRecovery', async (perform) => {
      const verdict = (await perform()) as { evidence: object[] };
      const many = Array.from({ length: 90 }, () => ({ fact: 'x'.repeat(10_000), source: 'a' }));
      return { ...verdict, evidence: many };
    });
    const run = await startRecovery(recoveries.temporal, { cluster: 'large', dryRun: true });
    const { outcome, state, report } = await run.result();
    assert.equal(outcome.status, 'dry-run');
    assert.equal(state.verdict?.evidence.length, 90);
    assert.match(report, /^# large: [^]*\n## Timeline/);
  });
});
