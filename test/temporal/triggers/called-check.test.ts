import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Gateway } from '../../../client/gateway.ts';
import { gatewayOf } from '../../../client/temporal/gateway.ts';
import { type HealthCheckResult, triggeredCheckId } from '../../../workflows/messages.ts';
import { dataGoes, healthyEtcd } from '../../simulator/etcd/state.ts';
import { brokenCluster, healthyCluster, nodeIn } from '../../simulator/state.ts';
import { castVote, voteAt } from '../support/approvals/commands.ts';
import { latestRun } from '../support/approvals/health-checks.ts';
import { until } from '../support/processes.ts';
import { ended, type Recovery, untilGate } from '../support/recoveries.ts';
import { serveClusters } from '../support/served-clusters.ts';

const hourMs = 3_600_000;

describe('A health check triggered by an alert', { concurrency: 4, timeout: 540_000 }, () => {
  const recoveries = serveClusters(['seen-once', 'turned-down', 'called-again', 'over', 'flooded']);

  function gateway(): Gateway {
    const { client, server } = recoveries.temporal;
    return gatewayOf({ client, place: { address: server.address, namespace: 'default' } });
  }

  /** Triggers a health check and returns its result. */
  async function call(cluster: string): Promise<HealthCheckResult> {
    await gateway().requestHealthCheck(cluster, 'alertmanager (10.0.0.5)');
    return await resultOf(cluster);
  }

  function resultOf(cluster: string): Promise<HealthCheckResult> {
    return recoveries.temporal.client.workflow
      .getHandle<() => Promise<HealthCheckResult>>(triggeredCheckId(cluster))
      .result();
  }

  function unwellEtcd(name: string) {
    const cluster = dataGoes(healthyEtcd(name, { etcd: { seenForMs: 3_000 } }));
    nodeIn(cluster, 'master-2').etcdHealthy = false;
    return recoveries.host(cluster).cluster;
  }

  it('starts the recovery of a fault that was observed only once, and the recovery waits for confirmation', async () => {
    unwellEtcd('seen-once');
    const found = await call('seen-once');
    assert.equal(found.recovery?.started, true, found.notProposed);
    const recovery = latestRun(recoveries, 'seen-once');
    const { runbook, requester } = await untilGate(recovery);
    assert.deepEqual([runbook, requester], ['EtcdRecovery', 'alertmanager (10.0.0.5)']);

    await turnDown(recovery);
    const again = await call('seen-once');
    assert.equal(again.recovery, undefined);
    assert.match(again.notProposed ?? '', /The last EtcdRecovery was rejected at .* a scheduled check will/);
  });

  it('does not propose again a plan that a person rejected', async () => {
    recoveries.host(brokenCluster('turned-down'));
    assert.equal((await call('turned-down')).recovery?.started, true);
    await turnDown(latestRun(recoveries, 'turned-down'));
    assert.match((await call('turned-down')).notProposed ?? '', /was rejected at/);
    // `cpr status` shows why no recovery is waiting for approval. Temporal's list may lag by a second.
    await until(async () => {
      const checks = (await gateway().checks()).get('turned-down');
      const look = checks && (await gateway().latestCheckResult(checks));
      return /was rejected at/.test(look?.notProposed ?? '');
    });
  });

  it('rechecks if triggered again during an observation, and finds what broke in the meantime', async () => {
    const cluster = healthyCluster('called-again');
    const simulator = recoveries.host(cluster);
    const looks = Promise.withResolvers<void>();
    const goOn = Promise.withResolvers<void>();
    let isFirst = true;
    simulator.intercept('observeControlPlane', async (perform) => {
      const seen = await perform();
      if (isFirst) {
        isFirst = false;
        looks.resolve();
        await goOn.promise;
      }
      return seen;
    });
    const temporal = gateway();
    assert.deepEqual(await temporal.requestHealthCheck('called-again', 'one'), { started: true });
    await looks.promise;
    Object.assign(cluster.nodes, brokenCluster('called-again').nodes);
    assert.deepEqual(await temporal.requestHealthCheck('called-again', 'two'), { started: false });
    assert.deepEqual(await temporal.requestHealthCheck('called-again', 'three'), { started: false });
    goOn.resolve();
    assert.equal((await resultOf('called-again')).recovery?.started, true);
    await turnDown(latestRun(recoveries, 'called-again'));
  });

  it('starts a run that rechecks immediately and ends when the alerts are resolved', async () => {
    const { cluster } = recoveries.host(brokenCluster('over', { reobserveEveryMs: hourMs }));
    await call('over');
    const recovery = latestRun(recoveries, 'over');
    await untilGate(recovery);
    Object.assign(cluster.nodes, healthyCluster('over').nodes);
    const run = await gateway().newestRun('over');
    await gateway().notifyAlertsResolved(run!, ['KubeNodeNotReady', 'KubeNodeNotReady']);
    const { outcome, report } = await ended(recovery);
    assert.equal(outcome.status, 'resolved');
    assert.match(report, /Monitoring reports that .*KubeNodeNotReady.* is resolved/);
    await gateway().notifyAlertsResolved(run!, ['too late']);
  });

  it('starts a run that rechecks only once for repeated alertsResolved signals, whatever their payload', async () => {
    const simulator = recoveries.host(brokenCluster('flooded', { reobserveEveryMs: hourMs }));
    await call('flooded');
    const recovery = latestRun(recoveries, 'flooded');
    await untilGate(recovery);
    const count = () => simulator.calls.filter((name) => name === 'observeControlPlane').length;
    const before = count();
    for (const sent of [undefined, 'text', [1, null], { a: 1 }, ['`x`\n# y'], Array(500).fill('z')])
      await recovery.signal('alertsResolved', sent);
    const { timeline } = await untilGate(recovery);
    assert.ok(timeline.length < 20);
    await turnDown(recovery);
    assert.ok(count() - before <= 2, 'one for the signal, and at most one already in progress');
  });
});

async function turnDown(recovery: Recovery): Promise<void> {
  const { gate } = await untilGate(recovery);
  await castVote(recovery, voteAt(gate!, 'grace', 'reject', 'not now'));
  assert.equal((await ended(recovery)).outcome.status, 'rejected');
}
