import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Gateway } from '../../../client/gateway.ts';
import { gatewayOf } from '../../../client/temporal/gateway.ts';
import { type HealthCheckResult, triggeredCheckId } from '../../../workflows/messages.ts';
import { damageMemberData, healthyEtcd } from '../../activities/simulator/etcd/state.ts';
import { brokenCluster, healthyCluster, nodeIn } from '../../activities/simulator/state.ts';
import { sendResponse, unsignedResponse } from '../support/approvals/commands.ts';
import { latestRun } from '../support/approvals/health-checks.ts';
import { until } from '../support/processes.ts';
import { type Recovery, untilApprovalRequest, untilFinished } from '../support/recoveries.ts';
import { serveClusters } from '../support/served-clusters.ts';

const hourMs = 3_600_000;

describe('A health check triggered by an alert', { concurrency: 4, timeout: 540_000 }, () => {
  const recoveries = serveClusters(['seen-once', 'turned-down', 'called-again', 'over', 'flooded']);

  function gateway(): Gateway {
    const { client, server } = recoveries.temporal;
    return gatewayOf({ client, place: { address: server.address, namespace: 'default' } });
  }

  /** Triggers a health check and returns its result. */
  async function trigger(cluster: string): Promise<HealthCheckResult> {
    await gateway().requestHealthCheck(cluster, 'alertmanager (10.0.0.5)');
    return await resultOf(cluster);
  }

  function resultOf(cluster: string): Promise<HealthCheckResult> {
    return recoveries.temporal.client.workflow
      .getHandle<() => Promise<HealthCheckResult>>(triggeredCheckId(cluster))
      .result();
  }

  function unhealthyEtcd(name: string) {
    const cluster = damageMemberData(healthyEtcd(name, { etcd: { seenForMs: 3_000 } }));
    nodeIn(cluster, 'master-2').etcdHealthy = false;
    return recoveries.host(cluster).cluster;
  }

  it('starts the recovery of a fault that was observed only once, and the recovery waits for confirmation', async () => {
    unhealthyEtcd('seen-once');
    const found = await trigger('seen-once');
    assert.equal(found.recovery?.started, true, found.notProposed);
    const recovery = latestRun(recoveries, 'seen-once');
    const { runbook, requester } = await untilApprovalRequest(recovery);
    assert.deepEqual([runbook, requester], ['EtcdRecovery', 'alertmanager (10.0.0.5)']);

    await rejectPlan(recovery);
    const again = await trigger('seen-once');
    assert.equal(again.recovery, undefined);
    assert.match(again.notProposed ?? '', /The last EtcdRecovery was rejected at .* a scheduled check will/);
  });

  it('does not propose again a plan that a person rejected', async () => {
    recoveries.host(brokenCluster('turned-down'));
    assert.equal((await trigger('turned-down')).recovery?.started, true);
    await rejectPlan(latestRun(recoveries, 'turned-down'));
    assert.match((await trigger('turned-down')).notProposed ?? '', /was rejected at/);
    // `cpr status` shows why no recovery is waiting for approval. Temporal's list may lag by a second.
    await until(async () => {
      const checks = (await gateway().checks()).get('turned-down');
      const result = checks && (await gateway().latestCheckResult(checks));
      return /was rejected at/.test(result?.notProposed ?? '');
    });
  });

  it('rechecks if triggered again during an observation, and finds what broke in the meantime', async () => {
    const cluster = healthyCluster('called-again');
    const simulator = recoveries.host(cluster);
    const observing = Promise.withResolvers<void>();
    const proceed = Promise.withResolvers<void>();
    let isFirst = true;
    simulator.intercept('observeControlPlane', async (perform) => {
      const seen = await perform();
      if (isFirst) {
        isFirst = false;
        observing.resolve();
        await proceed.promise;
      }
      return seen;
    });
    const temporal = gateway();
    assert.deepEqual(await temporal.requestHealthCheck('called-again', 'one'), { started: true });
    await observing.promise;
    Object.assign(cluster.nodes, brokenCluster('called-again').nodes);
    assert.deepEqual(await temporal.requestHealthCheck('called-again', 'two'), { started: false });
    assert.deepEqual(await temporal.requestHealthCheck('called-again', 'three'), { started: false });
    proceed.resolve();
    assert.equal((await resultOf('called-again')).recovery?.started, true);
    await rejectPlan(latestRun(recoveries, 'called-again'));
  });

  it('starts a run that rechecks immediately and ends when the alerts are resolved', async () => {
    const { cluster } = recoveries.host(brokenCluster('over', { reobserveEveryMs: hourMs }));
    await trigger('over');
    const recovery = latestRun(recoveries, 'over');
    await untilApprovalRequest(recovery);
    Object.assign(cluster.nodes, healthyCluster('over').nodes);
    await gateway().notifyAlertsResolved('over', ['KubeNodeNotReady', 'KubeNodeNotReady']);
    const { outcome, report } = await untilFinished(recovery);
    assert.equal(outcome.status, 'resolved');
    assert.match(report, /Monitoring reports that .*KubeNodeNotReady.* is resolved/);
    await gateway().notifyAlertsResolved('over', ['too late']);
  });

  it('starts a run that rechecks only once for repeated alertsResolved signals, whatever their payload', async () => {
    const simulator = recoveries.host(brokenCluster('flooded', { reobserveEveryMs: hourMs }));
    await trigger('flooded');
    const recovery = latestRun(recoveries, 'flooded');
    await untilApprovalRequest(recovery);
    const count = () => simulator.calls.filter((name) => name === 'observeControlPlane').length;
    const before = count();
    for (const sent of [undefined, 'text', [1, null], { a: 1 }, ['`x`\n# y'], Array(500).fill('z')])
      await recovery.signal('alertsResolved', sent);
    const { timeline } = await untilApprovalRequest(recovery);
    assert.ok(timeline.length < 20);
    await rejectPlan(recovery);
    assert.ok(count() - before <= 2, 'one for the signal, and at most one already in progress');
  });
});

async function rejectPlan(recovery: Recovery): Promise<void> {
  const { gate } = await untilApprovalRequest(recovery);
  await sendResponse(recovery, unsignedResponse(gate!, 'grace', 'reject', 'not now'));
  assert.equal((await untilFinished(recovery)).outcome.status, 'rejected');
}
