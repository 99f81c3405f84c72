import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { WorkflowFailedError } from '@temporalio/client';
import type { Session } from '../../../client/temporal/connection/connect.ts';
import { storedStateOf } from '../../../client/temporal/runs/recoveries.ts';
import { renderReport } from '../../../domain/pages/report.ts';
import { recoveryWorkflowId } from '../../../domain/run/run.ts';
import { runbookQueue } from '../../../workflows/messages.ts';
import { brokenCluster } from '../../activities/simulator/state.ts';
import { sendResponse, unsignedResponse } from '../support/approvals/commands.ts';
import { untilApprovalRequest, untilBlocked, untilState } from '../support/recoveries.ts';
import { serveClusters } from '../support/served-clusters.ts';

describe('what Temporal knows about a run', { concurrency: true }, () => {
  const recoveries = serveClusters(['stored', 'waiting', 'minimal']);
  const sessionOf = () =>
    ({ client: recoveries.temporal.client, place: { address: '', namespace: 'default' } }) as Session;

  it('includes the plan, the approvals, the step and the point of no return', async () => {
    const simulator = recoveries.host(brokenCluster('stored'));
    simulator.fail('approveKubeletCsr', 'CsrDenied');
    const recovery = await recoveries.start({ name: 'stored' });
    await sendResponse(recovery, unsignedResponse((await untilApprovalRequest(recovery)).gate!, 'grace'));
    const live = await untilBlocked(recovery);
    const run = { cluster: 'stored', workflowId: recovery.workflowId, runId: recovery.firstExecutionRunId };
    const stored = (await storedStateOf(sessionOf(), run))!;
    for (const key of ['plan', 'gate', 'blocked', 'pastPointOfNoReturn'] as const)
      assert.deepEqual(stored[key], live[key], key);
    assert.deepEqual(
      stored.steps.map(({ state }) => state),
      live.steps.map(({ state }) => state),
    );
    const report = renderReport(stored).replaceAll(/\s+/g, ' ');
    for (const fact of ['stalled', 'At step 4 of 8', 'point of no return was passed', 'Approved by:** grace'])
      assert.ok(report.includes(fact), fact);

    const check = await recoveries.temporal.client.workflow.execute('HealthCheck', {
      workflowId: 'diagnose/stored/1',
      taskQueue: runbookQueue,
      args: [{ cluster: 'stored', propose: false }],
    });
    assert.equal(check.duringRun, 'KubeletAuthRecovery');
  });

  it('grows by less than a kB for each recheck of a waiting plan', async () => {
    const simulator = recoveries.host(brokenCluster('waiting', { reobserveEveryMs: 100 }));
    const recovery = await recoveries.start({ name: 'waiting' });
    await untilApprovalRequest(recovery);
    const rechecks = () => simulator.calls.filter((call) => call === 'observeControlPlane').length;
    const [before, size] = [rechecks(), (await recovery.describe()).historySize!];
    await untilState(recovery, () => rechecks() >= before + 20);
    const growth = (await recovery.describe()).historySize! - size;
    assert.ok(growth / (rechecks() - before) < 1000, `${growth} bytes`);
    await recovery.terminate();
  });

  it('starts with only the name of a cluster, and fails if that is unknown', async () => {
    recoveries.host(brokenCluster('minimal'));
    const start = (cluster: string) =>
      recoveries.temporal.client.workflow.start('KubeletAuthRecovery', {
        workflowId: recoveryWorkflowId(cluster),
        taskQueue: runbookQueue,
        args: [{ cluster }],
      });
    assert.equal((await untilApprovalRequest(await start('minimal'))).requester, 'web-ui');
    await assert.rejects((await start('minimul')).result(), (error) => {
      assert.ok(error instanceof WorkflowFailedError);
      assert.match(error.cause!.message, /no cluster named minimul.*minimal/);
      return true;
    });
  });
});
