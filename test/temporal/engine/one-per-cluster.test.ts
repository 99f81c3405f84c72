import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { WorkflowFailedError } from '@temporalio/client';
import { ApplicationFailure, WorkflowExecutionAlreadyStartedError } from '@temporalio/common';
import { recoveryWorkflowId, runbookQueue } from '../../../workflows/messages.ts';
import { changeMemberAddress, healthyEtcd } from '../../activities/simulator/etcd/state.ts';
import { brokenCluster } from '../../activities/simulator/state.ts';
import { abort, approve, retry, supersede } from '../support/approvals/commands.ts';
import { refusalOf, untilApprovalRequest, untilBlocked, untilFinished } from '../support/recoveries.ts';
import { serveClusters } from '../support/served-clusters.ts';

describe('One open run per cluster', { concurrency: 4, timeout: 540_000 }, () => {
  const recoveries = serveClusters(['twice', 'etcd-open', 'superseded', 'acted']);

  it('a second start is refused or joins the open run, and no other workflow ID is accepted', async () => {
    const { cluster } = recoveries.host(brokenCluster('twice'));
    const recovery = await recoveries.start(cluster);
    await assert.rejects(recoveries.start(cluster), WorkflowExecutionAlreadyStartedError);
    const { client } = recoveries.temporal;
    const again = await client.workflow.start('KubeletAuthRecovery', {
      workflowId: recoveryWorkflowId('twice'),
      taskQueue: runbookQueue,
      args: [{ cluster: 'twice', requester: 'ada', origin: 'cli' }],
      workflowIdConflictPolicy: 'USE_EXISTING',
    });
    assert.equal(again.firstExecutionRunId, recovery.firstExecutionRunId);

    const elsewhere = await client.workflow.start('KubeletAuthRecovery', {
      workflowId: 'my-own-recovery',
      taskQueue: runbookQueue,
      args: [{ cluster: 'twice', requester: 'ada', origin: 'cli' }],
    });
    await assert.rejects(elsewhere.result(), (error: WorkflowFailedError) => {
      assert.ok(error.cause instanceof ApplicationFailure);
      return error.cause.type === 'BadRequest' && error.cause.message.includes('recovery/twice');
    });
    await untilApprovalRequest(recovery);
    await abort(recovery);
    assert.equal((await untilFinished(recovery)).outcome.status, 'aborted');
  });

  it('while EtcdRecovery is open, no other recovery of the cluster starts', async () => {
    const cluster = changeMemberAddress(healthyEtcd('etcd-open'));
    recoveries.host(cluster);
    const recovery = await recoveries.startEtcd(cluster);
    await assert.rejects(recoveries.startEtcd(cluster));
    await assert.rejects(recoveries.start(cluster));
    await approve(recovery);
    assert.equal((await untilFinished(recovery)).outcome.status, 'healed');
  });

  it('a run that waits for approval can be superseded, and then the next one starts', async () => {
    const { cluster } = recoveries.host(brokenCluster('superseded'));
    const recovery = await recoveries.start(cluster);
    await untilApprovalRequest(recovery);
    await supersede(recovery);
    const { outcome } = await untilFinished(recovery);
    assert.equal(outcome.status, 'superseded');
    assert.equal(outcome.reason, 'SupersededByHuman');
    assert.deepEqual(cluster.effects, []);
    const next = await recoveries.start(cluster);
    await approve(next);
    assert.equal((await untilFinished(next)).outcome.status, 'healed');
  });

  it('a run that has made changes cannot be superseded', async () => {
    const simulator = recoveries.host(brokenCluster('acted'));
    simulator.fail('installBootstrapCredential', 'NodeScriptFailed');
    const recovery = await recoveries.start(simulator.cluster);
    await approve(recovery);
    await untilBlocked(recovery);
    const refusal = await refusalOf(supersede(recovery));
    assert.equal(refusal.type, 'NothingToSupersede');
    await retry(recovery, 'bootstrap');
    assert.equal((await untilFinished(recovery)).outcome.status, 'healed');
  });
});
