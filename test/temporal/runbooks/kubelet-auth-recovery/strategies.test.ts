import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { newCsr, startKubelet } from '../../../../activities/simulator/kubelet/actions.ts';
import { observationOf } from '../../../../activities/simulator/observe.ts';
import { classify } from '../../../../domain/cluster/kubelet/classification/classify.ts';
import { defaultPolicy } from '../../../../domain/run/policy/policy.ts';
import type { Simulator } from '../../../activities/simulator/simulator.ts';
import { brokenCluster, nodeIn, type TestCluster } from '../../../activities/simulator/state.ts';
import { masterOf } from '../../../support/observations.ts';
import { approve, resolveStep, retry } from '../../support/approvals/commands.ts';
import { recordHistory } from '../../support/record-history.ts';
import { untilApprovalRequest, untilBlocked, untilFinished } from '../../support/recoveries.ts';
import { serveClusters } from '../../support/served-clusters.ts';

const node = 'master-1';

interface StrategyCase {
  strategy: string;
  what: string;
  change: (cluster: TestCluster) => void;
  effects: string[];
  breakGlass?: true;
}

const twoApprovals = { votes: { ...defaultPolicy.votes, breakGlass: 2 } };

function deleteCsrs({ csrs }: TestCluster): void {
  csrs.splice(0);
}

function setValidBootstrap(cluster: TestCluster): void {
  nodeIn(cluster, node).bootstrap = { sha256: 'b0'.repeat(32), kind: 'durable' };
}

const strategyCases: StrategyCase[] = [
  {
    strategy: 'approvePendingCsr',
    what: 'the kubelet’s pending CSR is approved, and nothing is restarted',
    change: (cluster) => {
      setValidBootstrap(cluster);
      cluster.csrs.push(newCsr(cluster, node));
    },
    effects: ['backup', 'approve uid-csr-1'],
  },
  {
    strategy: 'relinkCertificate',
    what: 'the certificate still on the node is relinked, then a long-lived bootstrap kubeconfig is installed',
    change: (cluster) => (nodeIn(cluster, node).kept = true),
    effects: ['backup', 'relink', 'restart', 'graduate'],
  },
  {
    strategy: 'reuseBootstrapToken',
    what: 'the kubelet is restarted with its existing bootstrap token',
    change: setValidBootstrap,
    effects: ['backup', 'restart', 'approve uid-csr-1'],
  },
  {
    strategy: 'manualCsr',
    what: 'a manual CSR is submitted for the kubelet, and approved by its key',
    change: (cluster) => (cluster.bootstrapSecret = false),
    effects: ['backup', 'make key', 'file', 'approve uid-kar', 'install certificate', 'restart'],
  },
  {
    strategy: 'adminBootstrap',
    what: 'the kubelet has temporary cluster-admin only until it has a certificate',
    change: (cluster) => (cluster.mayApprove = false),
    effects: ['backup', 'lend admin', 'restart', 'graduate'],
    breakGlass: true,
  },
];

describe('The strategies of KubeletAuthRecovery', { concurrency: 4, timeout: 540_000 }, () => {
  const names = [
    ...strategyCases.map(({ strategy }) => `strategy-${strategy.toLowerCase()}`),
    'admin-kubeconfig',
    'remove-admin',
    'strategy-late',
    'strategy-an-hour',
    'strategy-requests-gone',
    'c9',
  ];
  const recoveries = serveClusters(names);

  for (const { strategy, what, change, effects, breakGlass } of strategyCases) {
    it(`${strategy}: ${what}`, async () => {
      const simulator = recoveries.host(brokenCluster(`strategy-${strategy.toLowerCase()}`, twoApprovals));
      change(simulator.cluster);
      const recovery = await recoveries.start(simulator.cluster, breakGlass ? { breakGlass } : {});
      await approve(recovery);
      if (breakGlass) {
        assert.deepEqual(simulator.cluster.effects, [], 'one approval is not enough for cluster-admin');
        await approve(recovery, 'plan-1', 'heidi');
      }
      const { outcome } = await untilFinished(recovery);
      assert.equal(outcome.status, 'healed', outcome.sentence);
      assertEffects(simulator, effects);
      assert.equal(kubeletStatus(simulator.cluster), 'healthy');
    });
  }

  it('adminKubeconfig: while the certificate signer is down, two people approve temporary cluster-admin; the run requires follow-up, and a later run removes it', async () => {
    const simulator = recoveries.host(brokenCluster('admin-kubeconfig', twoApprovals));
    simulator.cluster.signerAlive = false;
    const recovery = await recoveries.start(simulator.cluster, { breakGlass: true });
    await approve(recovery);
    await approve(recovery, 'plan-1', 'heidi');
    const { outcome } = await untilFinished(recovery);
    assert.equal(outcome.status, 'owed', outcome.sentence);
    assert.match(outcome.sentence, /with temporary cluster-admin \(system:masters\)/);
    await recordHistory(recovery, 'kubelet-owed');
    assert.equal(outcome.owed?.keptBy, `workflow follow-up/admin-kubeconfig/${node}`);
    assert.deepEqual(Object.values(nodeIn(simulator.cluster, node).concluded), ['left owing']);
    assertEffects(simulator, ['backup', 'lend admin', 'restart']);
    assert.equal(kubeletStatus(simulator.cluster), 'latent');

    simulator.cluster.signerAlive = true;
    setValidBootstrap(simulator.cluster);
    // The controller manager automatically approves a CSR that was submitted as cluster-admin.
    nodeIn(simulator.cluster, node).certificate = 'present';
    delete nodeIn(simulator.cluster, node).runsAsAdmin;
    const finalization = await recoveries.start(simulator.cluster);
    await approve(finalization);
    assert.equal((await untilFinished(finalization)).outcome.status, 'healed');
    assert.ok(simulator.cluster.effects.includes(`withdraw admin ${node}`));
    assert.equal(kubeletStatus(simulator.cluster), 'healthy');
  });

  it('approvePendingCsr blocks and approves nothing when a second CSR appears just before the approval', async () => {
    const simulator = recoveries.host(brokenCluster('strategy-late'));
    setValidBootstrap(simulator.cluster);
    simulator.cluster.csrs.push(newCsr(simulator.cluster, node));
    simulator.before('noteWaitingRequest', 1, (cluster) => cluster.csrs.push(newCsr(cluster, node)));
    const recovery = await recoveries.start(simulator.cluster);
    await approve(recovery);
    const { blocked } = await untilBlocked(recovery);
    assert.equal(blocked.errorType, 'TwoMatchingCsrs');
    assert.ok(
      blocked.choices.includes('abort'),
      'nothing irreversible has happened, so the run can be aborted',
    );
    assert.deepEqual(simulator.cluster.effects, [`back up ${node}`]);
    await resolveStep(recovery, {
      stepId: 'approve-csr',
      action: 'abort',
      by: 'grace',
      reason: 'two of them',
    });
    assert.equal((await untilFinished(recovery)).outcome.status, 'aborted');
  });

  it('approvePendingCsr approves the newest CSR when the plan is approved an hour late and the kubelet has restarted since', async () => {
    const simulator = recoveries.host(brokenCluster('strategy-an-hour'));
    const { cluster } = simulator;
    setValidBootstrap(cluster);
    const hourAgo = Date.now() - 3_600_000;
    startKubelet(cluster, node, new Date(hourAgo));
    const recovery = await recoveries.start(cluster);
    await untilApprovalRequest(recovery);
    for (let left = 1; left <= 12; left++) startKubelet(cluster, node, new Date(hourAgo + left * 300_000));
    await approve(recovery);
    assert.equal((await untilFinished(recovery)).outcome.status, 'healed');
    assertEffects(simulator, ['backup', 'approve uid-csr-13']);
    assert.equal(cluster.csrs.filter(({ state }) => state === 'Approved').length, 1);
  });

  it('manualCsr: when Kubernetes has deleted the CSR while a step was blocked, a retry resubmits it', async () => {
    const simulator = recoveries.host(brokenCluster('strategy-requests-gone'));
    const { cluster } = simulator;
    cluster.bootstrapSecret = false;
    simulator.before('approveOwnRequest', 1, deleteCsrs);
    simulator.before('installKubeletCertificate', 1, deleteCsrs);
    const recovery = await recoveries.start(cluster);
    await approve(recovery);
    for (const stepId of ['approve-request', 'install-certificate']) {
      const { blocked } = await untilBlocked(recovery);
      assert.equal(blocked.stepId, stepId);
      assert.match(blocked.advice, /resubmitted/);
      await retry(recovery, stepId);
    }
    assert.equal((await untilFinished(recovery)).outcome.status, 'healed');
  });

  it('of three masters whose kubelets cannot authenticate, each run recovers one', async () => {
    const simulator = recoveries.host(brokenCluster('c9', {}, 'master-0'));
    for (const other of ['master-1', 'master-2'])
      simulator.cluster.nodes[other] = brokenCluster('c9', {}, other).nodes[other]!;
    for (const target of ['master-0', 'master-1', 'master-2']) {
      const recovery = await recoveries.start(simulator.cluster);
      await approve(recovery);
      const { outcome, state } = await untilFinished(recovery);
      assert.deepEqual([state.plan?.target, outcome.status], [target, 'healed'], outcome.sentence);
    }
  });
});

function assertEffects({ cluster }: Simulator, expected: string[]): void {
  const begins = expected.map((effect) => effect.replace(/^backup$/, 'back up'));
  assert.equal(cluster.effects.length, begins.length, cluster.effects.join(', '));
  for (const [index, begin] of begins.entries()) assert.ok(cluster.effects[index]?.startsWith(begin), begin);
}

function kubeletStatus(cluster: TestCluster): string {
  const observation = observationOf(cluster, new Date());
  return classify(masterOf(observation, node), observation).standing;
}
