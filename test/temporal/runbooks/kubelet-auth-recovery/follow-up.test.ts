import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { nodeIn } from '../../../../activities/simulator/state.ts';
import { planOf } from '../../../../domain/run/plan.ts';
import { recoveryWorkflowId } from '../../../../domain/run/run.ts';
import { followUpWorkflowId } from '../../../../domain/runbooks/kubelet-auth-recovery/follow-up.ts';
import type { KubeletPlan } from '../../../../domain/runbooks/kubelet-auth-recovery/plan/parameters.ts';
import { strategyOf } from '../../../../domain/runbooks/kubelet-auth-recovery/strategies/strategy.ts';
import type { KubeletAuthRecovery } from '../../../../workflows/kubelet-auth-recovery/workflow.ts';
import { type FollowUpState, followUpStateQuery, runbookQueue } from '../../../../workflows/messages.ts';
import type { KubeletFollowUp } from '../../../../workflows/watchdogs/kubelet-follow-up.ts';
import { brokenCluster, type TestCluster } from '../../../activities/simulator/state.ts';
import { approve } from '../../support/approvals/commands.ts';
import { recordHistory } from '../../support/record-history.ts';
import { untilApprovalRequest, untilFinished } from '../../support/recoveries.ts';
import { serveClusters } from '../../support/served-clusters.ts';

const node = 'master-1';

/** The state after "admin kubeconfig", once the signer is back and has signed the CSR submitted as cluster-admin. */
function temporaryAdminCluster(name: string): TestCluster {
  const cluster = brokenCluster(name);
  const master = nodeIn(cluster, node);
  master.certificate = 'present';
  master.lent = 'kubeconfig';
  master.bootstrap = { sha256: 'b0'.repeat(32), kind: 'durable' };
  return cluster;
}

describe('KubeletFollowUp', { concurrency: 4, timeout: 240_000 }, () => {
  const recoveries = serveClusters(['watched', 'lent', 'lent-beside-lost']);

  const handleOf = (cluster: string) =>
    recoveries.temporal.client.workflow.getHandle<typeof KubeletFollowUp>(followUpWorkflowId(cluster, node));

  async function untilFollowUp(
    cluster: string,
    holds: (state: FollowUpState) => boolean,
  ): Promise<FollowUpState> {
    const timeout = AbortSignal.timeout(120_000);
    for (;;) {
      const state = await handleOf(cluster).query(followUpStateQuery);
      if (holds(state)) return state;
      await sleep(200, undefined, { signal: timeout });
    }
  }

  function follow(cluster: string): Promise<unknown> {
    return recoveries.temporal.client.workflow.start<typeof KubeletFollowUp>('KubeletFollowUp', {
      workflowId: followUpWorkflowId(cluster, node),
      taskQueue: runbookQueue,
      args: [{ cluster, node, requester: 'ada', lent: true }],
    });
  }

  it('is started by a run that issued a new certificate, and restarts monitoring after the next such run', async () => {
    const simulator = recoveries.host(brokenCluster('watched'));
    const recovery = await recoveries.start(simulator.cluster);
    await approve(recovery);
    const { outcome, report } = await untilFinished(recovery);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    await recordHistory(recovery, 'kubelet-watched');
    assert.match(report, /Kept intentionally:\n\n- Workflow follow-up\/watched\/master-1/);
    const seen = await untilFollowUp('watched', ({ debt }) => debt.state === 'watching');
    assert.deepEqual([seen.lent, seen.first?.serial], [false, '4F2A']);

    const master = nodeIn(simulator.cluster, node);
    Object.assign(master, brokenCluster('watched').nodes[node]);
    const second = await recoveries.start(simulator.cluster);
    await approve(second);
    const { state } = await untilFinished(second);
    const step = state.steps.find(({ id }) => id === 'follow-up');
    assert.match(step?.note ?? '', /restarted monitoring/);
    await untilFollowUp('watched', ({ first }) => first === undefined);
  });

  it('starts a run that removes temporary cluster-admin as soon as possible and needs its own approval', async () => {
    recoveries.host(temporaryAdminCluster('lent'));
    await follow('lent');
    await untilFollowUp('lent', ({ proposals }) => proposals === 1);
    const { workflow } = recoveries.temporal.client;
    const state = await untilApprovalRequest(
      workflow.getHandle<typeof KubeletAuthRecovery>(recoveryWorkflowId('lent')),
    );
    assert.ok(state.plan?.runbook === 'KubeletAuthRecovery');
    assert.deepEqual(
      [state.plan.target, strategyOf(planOf<KubeletPlan>('KubeletAuthRecovery', state.plan).pins)],
      [node, 'removeAdmin'],
    );
    await recordHistory(handleOf('lent'), 'kubelet-follow-up');
  });

  it('starts no such run while another master cannot authenticate', async () => {
    const cluster = temporaryAdminCluster('lent-beside-lost');
    cluster.nodes['master-2'] = brokenCluster('lent-beside-lost', {}, 'master-2').nodes['master-2']!;
    recoveries.host(cluster);
    await follow(cluster.name);
    const { debt, proposals } = await untilFollowUp(cluster.name, (state) =>
      /recovered first/.test(state.debt.because),
    );
    assert.deepEqual([debt.state, proposals], ['waiting', 0]);
    await assert.rejects(
      recoveries.temporal.client.workflow.getHandle(recoveryWorkflowId(cluster.name)).describe(),
      { name: 'WorkflowNotFoundError' },
    );
  });
});
