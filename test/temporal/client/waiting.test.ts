import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { heartbeating } from '../../../activities/common/heartbeat.ts';
import { waitUntilStable } from '../../../activities/common/wait-until-stable.ts';
import { waitingIn } from '../../../client/temporal/waiting.ts';
import { waitUntil } from '../../../lab/host/wait.ts';
import { fillEtcd, healthyEtcd } from '../../activities/simulator/etcd/state.ts';
import { approve } from '../support/approvals/commands.ts';
import { untilFinished } from '../support/recoveries.ts';
import { serveClusters } from '../support/served-clusters.ts';

describe('a step that waits', () => {
  const verification = {
    missing: ['etcd has not committed a write'],
    changed: false,
    sentence: 'done',
    proofs: [],
    outlook: '',
  };
  const recoveries = serveClusters(['full'], {
    proveSpace: () =>
      heartbeating((signal) =>
        waitUntilStable(
          async () => verification,
          (missing) => new Error(missing),
          { soakMs: 0, timeoutMs: Infinity, pollMs: 50, signal, goal: 'for etcd' },
        ),
      ),
  });

  it('shows its unmet conditions to a client', async () => {
    const { cluster } = recoveries.host(fillEtcd(healthyEtcd('full')));
    const recovery = await recoveries.start(cluster, {}, 'EtcdSpace');
    await approve(recovery);
    const shown = async () => waitingIn(recoveries.temporal.client, await recovery.describe());
    await waitUntil('a heartbeat', async () => (await shown()).length > 0 || 'none', { withinMs: 120_000 });
    assert.deepEqual(await shown(), ['for etcd (now: etcd has not committed a write)']);
    verification.missing = [];
    await untilFinished(recovery);
    assert.deepEqual(await shown(), []);
  });
});
