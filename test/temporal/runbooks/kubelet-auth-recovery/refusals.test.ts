import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { newCsr } from '../../../../activities/simulator/kubelet/actions.ts';
import { nodeIn } from '../../../../activities/simulator/state.ts';
import { brokenCluster, healthyCluster, type TestCluster } from '../../../activities/simulator/state.ts';
import { recordHistory } from '../../support/record-history.ts';
import { type Recovery, untilFinished } from '../../support/recoveries.ts';
import { serveClusters } from '../../support/served-clusters.ts';

type Change = (cluster: TestCluster) => void;

const node = 'master-1';

/** A kubelet that cannot authenticate, and one more fault; each run must end before anything is changed. */
const refusals: [string, string, Change][] = [
  ['the node is healthy', 'NodeHealthy', (cluster) => (cluster.nodes = healthyCluster('refusing').nodes)],
  [
    'the node is unreachable over SSH',
    'NodeUnreachable',
    (cluster) => (nodeIn(cluster, node).sshReachable = false),
  ],
  [
    'its kubelet is only stopped',
    'KubeletStopped',
    (cluster) => Object.assign(nodeIn(cluster, node), { kubeletActive: false, certificate: 'present' }),
  ],
  [
    "another master's API server is unhealthy",
    'OtherMasterUnhealthy',
    (cluster) => (nodeIn(cluster, 'master-0').apiServerHealthy = false),
  ],
  [
    'another master is unreachable over SSH',
    'OtherMasterUnknown',
    (cluster) => (nodeIn(cluster, 'master-2').sshReachable = false),
  ],
  ['the certificate signer is down', 'SignerDown', (cluster) => (cluster.signerAlive = false)],
  ['the API is unreachable', 'ApiUnreachable', (cluster) => (cluster.apiReachable = false)],
  [
    'two CSRs for the node are pending',
    'TwoMatchingCsrs',
    (cluster) => {
      for (let count = 0; count < 2; count++) cluster.csrs.push(newCsr(cluster, node));
    },
  ],
  [
    'the bootstrap token Secret is missing, and the worker may not submit a CSR for the node',
    'BootstrapSecretMissing',
    (cluster) => Object.assign(cluster, { bootstrapSecret: false, mayFile: false }),
  ],
];

describe('KubeletAuthRecovery refuses and changes nothing when', { timeout: 540_000 }, () => {
  const recoveries = serveClusters(['refusing']);

  for (const [what, reason, change] of refusals) {
    it(what, async () => {
      const simulator = recoveries.host(brokenCluster('refusing'));
      change(simulator.cluster);
      const recovery = await recoveries.start(simulator.cluster, { node });
      await assertRefused(reason, simulator.cluster, recovery);
      assert.deepEqual(new Set(simulator.calls), readOnlyCalls);
      if (reason === 'NodeHealthy') await recordHistory(recovery, 'refused');
    });
  }

  it('the node is not a master', async () => {
    const { cluster } = recoveries.host(brokenCluster('refusing'));
    await assertRefused('UnknownNode', cluster, await recoveries.start(cluster, { node: 'worker-7' }));
  });
});

const readOnlyCalls = new Set(['readPolicy', 'observeControlPlane', 'decideKubeletAuthRecovery']);

async function assertRefused(reason: string, cluster: TestCluster, recovery: Recovery): Promise<void> {
  const { outcome, state } = await untilFinished(recovery);
  assert.equal(outcome.status, 'refused');
  assert.equal(outcome.reason, reason, outcome.sentence);
  assert.ok(outcome.handOver, 'the outcome suggests a next step');
  assert.equal(state.gate, undefined);
  assert.deepEqual(cluster.effects, []);
}
