import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { runbookQueue } from '../../../workflows/messages.ts';
import { brokenCluster, healthyCluster, nodeIn } from '../../activities/simulator/state.ts';
import { sendResponse, unsignedResponse } from '../support/approvals/commands.ts';
import { checkHealth, latestRun } from '../support/approvals/health-checks.ts';
import { until } from '../support/processes.ts';
import { type Recovery, untilApprovalRequest, untilFinished } from '../support/recoveries.ts';
import { serveClusters } from '../support/served-clusters.ts';

const names = [
  'found',
  'raced',
  'only-looked',
  'well',
  'unreachable',
  'unobservable',
  'damped',
  'unsafe',
  'no-policy',
  'recorded',
  'patient',
];

describe('HealthCheck', { concurrency: 4, timeout: 540_000 }, () => {
  const recoveries = serveClusters(names);

  const check = (cluster: string, propose = true) => checkHealth(recoveries, cluster, propose);
  const recoveryOf = (cluster: string) => latestRun(recoveries, cluster);

  it('starts the recovery of a fault that it found, and the next check finds that run waiting for approval', async () => {
    const { cluster } = recoveries.host(brokenCluster('found'));
    const first = await check('found');
    assert.equal(first.healthy, false);
    assert.equal(first.findings[0]?.code, 'KubeletClientCredentialLost');
    assert.equal(first.recovery?.started, true, first.notProposed);
    assert.ok(first.cost.apiCalls > 0);
    const { plan, requester } = await untilApprovalRequest(recoveryOf('found'));
    assert.equal(plan?.target, 'master-1');
    assert.equal(requester, 'health-check');

    const second = await check('found');
    assert.equal(second.recovery?.started, false);
    assert.deepEqual(cluster.effects, []);
    await rejectPlan(recoveryOf('found'));
  });

  it('starts one recovery when three checks run at the same moment', async () => {
    recoveries.host(brokenCluster('raced'));
    const results = await Promise.all([check('raced'), check('raced'), check('raced')]);
    assert.equal(results.filter((result) => result.recovery?.started).length, 1);
    assert.equal(results.filter((result) => result.recovery !== undefined).length, 3);
    await rejectPlan(recoveryOf('raced'));
  });

  it('starts nothing when it is not asked to propose', async () => {
    recoveries.host(brokenCluster('only-looked'));
    const result = await check('only-looked', false);
    assert.equal(result.findings.length, 1);
    assert.equal(result.recovery, undefined);
    await assert.rejects(recoveryOf('only-looked').describe());
  });

  it('may record the configuration only if it is scheduled', async () => {
    recoveries.host(healthyCluster('recorded'));
    const allowed = ['health-check/recorded-1', 'diagnose/recorded/1'].map(async (workflowId) => {
      const args = [{ cluster: 'recorded', propose: false }];
      const run = await recoveries.temporal.client.workflow.start('HealthCheck', {
        workflowId,
        taskQueue: runbookQueue,
        args,
      });
      await run.result();
      const { events } = await run.fetchHistory();
      const inputs = events?.flatMap(
        (event) => event.activityTaskScheduledEventAttributes?.input?.payloads ?? [],
      );
      return inputs?.some(({ data }) => Buffer.from(data!).includes('"mayRecord":true'));
    });
    assert.deepEqual(await Promise.all(allowed), [true, false]);
  });

  it('finds nothing in a healthy cluster', async () => {
    recoveries.host(healthyCluster('well'));
    const result = await check('well');
    assert.equal(result.healthy, true);
    assert.deepEqual(result.findings, []);
  });

  it('ends the observation before its activity times out, however long the caller waits', async () => {
    recoveries.host(healthyCluster('patient'));
    const run = await recoveries.temporal.client.workflow.start('HealthCheck', {
      workflowId: 'diagnose/patient/1',
      taskQueue: runbookQueue,
      args: [{ cluster: 'patient', propose: false, withinMs: 177_000 }],
    });
    await run.result();
    const { events } = await run.fetchHistory();
    const [{ input, scheduleToCloseTimeout } = {}] = events!.flatMap(
      (event) => event.activityTaskScheduledEventAttributes ?? [],
    );
    const { withinMs } = JSON.parse(String(Buffer.from(input!.payloads![0]!.data!)));
    assert.ok(withinMs < Number(scheduleToCloseTimeout!.seconds) * 1000, `${withinMs} ms`);
  });

  it('reports a cluster that it cannot reach as a finding', async () => {
    const { cluster } = recoveries.host(healthyCluster('unreachable'));
    cluster.apiReachable = false;
    const result = await check('unreachable');
    assert.equal(result.healthy, false);
    assert.ok(result.findings.some(({ code }) => code === 'ApiUnreachable'));
  });

  it('reports a cluster that no worker could observe as a finding, too', async () => {
    const simulator = recoveries.host(healthyCluster('unobservable'));
    simulator.fail('observeControlPlane', 'UnknownCluster', 100);
    const result = await check('unobservable');
    assert.equal(result.healthy, false);
    assert.match(result.findings[0]?.sentence ?? '', /unobservable could not be checked/);
  });

  it('does not propose again what a person rejected, until the evidence changes', async () => {
    const { cluster } = recoveries.host(brokenCluster('damped'));
    await check('damped');
    await rejectPlan(recoveryOf('damped'));

    const again = await check('damped');
    assert.equal(again.recovery, undefined);
    assert.match(again.notProposed ?? '', /was rejected at/);

    const dryRun = await recoveries.start(cluster, { dryRun: true });
    assert.equal((await untilFinished(dryRun)).outcome.status, 'dry-run');
    // An intervening dry run has no effect. Temporal's list of older runs may lag by a second.
    await until(async () => /was rejected at/.test((await check('damped', false)).notProposed ?? ''));

    nodeIn(cluster, 'master-1').bootstrap.sha256 = 'ef'.repeat(32);
    const changed = await check('damped');
    assert.equal(changed.recovery?.started, true, changed.notProposed);
    await rejectPlan(recoveryOf('damped'));
  });

  it('keeps its findings when it cannot determine whether it may propose a recovery', async () => {
    const simulator = recoveries.host(brokenCluster('no-policy'));
    simulator.fail('readPolicy', 'UnknownCluster', 100);
    const result = await check('no-policy');
    assert.equal(result.findings[0]?.code, 'KubeletClientCredentialLost');
    assert.equal(result.recovery, undefined);
    assert.match(result.notProposed ?? '', /injected: UnknownCluster/);
  });

  it('starts nothing that would be refused, and reports why', async () => {
    const { cluster } = recoveries.host(brokenCluster('unsafe'));
    nodeIn(cluster, 'master-2').apiServerHealthy = false;
    const result = await check('unsafe');
    assert.equal(result.recovery, undefined);
    assert.match(result.notProposed ?? '', /master-2/);
    await assert.rejects(recoveryOf('unsafe').describe());
  });
});

async function rejectPlan(recovery: Recovery): Promise<void> {
  const { gate } = await untilApprovalRequest(recovery);
  await sendResponse(recovery, unsignedResponse(gate!, 'grace', 'reject', 'not now'));
  assert.equal((await untilFinished(recovery)).outcome.status, 'rejected');
}
