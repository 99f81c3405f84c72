import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { type HealthCheckResult, healthCheckScheduleId, runbookQueue } from '../../../workflows/messages.ts';
import {
  changeMemberAddress,
  damageMemberData,
  etcdMasterIn,
  healthyEtcd,
} from '../../activities/simulator/etcd/state.ts';
import { nodeIn } from '../../activities/simulator/state.ts';
import { approve } from '../support/approvals/commands.ts';
import { checkHealth, codesOf, latestRun } from '../support/approvals/health-checks.ts';
import { until } from '../support/processes.ts';
import { untilApprovalRequest, untilFinished } from '../support/recoveries.ts';
import { serveClusters } from '../support/served-clusters.ts';

describe('HealthCheck of etcd', { concurrency: 4, timeout: 600_000 }, () => {
  const recoveries = serveClusters([
    'etcd-well',
    'etcd-silent',
    'etcd-full',
    'etcd-proposed',
    'etcd-seen-once',
    'etcd-both',
    'etcd-again',
  ]);

  /** The health check and EtcdRecovery see the same fault. */
  function hostUnhealthy(cluster: ReturnType<typeof healthyEtcd>) {
    nodeIn(cluster, 'master-2').etcdHealthy = false;
    return recoveries.host(cluster);
  }

  it('does not read the details while every member is healthy', async () => {
    const simulator = recoveries.host(healthyEtcd('etcd-well'));
    const { healthy, etcd } = await checkHealth(recoveries, 'etcd-well');
    assert.equal(healthy, true);
    assert.equal(etcd, undefined);
    assert.ok(!simulator.calls.includes('observeEtcd'));
  });

  it('does not wait a second time for a cluster that is completely unreachable', async () => {
    const cluster = healthyEtcd('etcd-silent');
    cluster.apiReachable = false;
    for (const node of Object.values(cluster.nodes)) node.sshReachable = false;
    const simulator = recoveries.host(cluster);
    const [first] = codesOf(await checkHealth(recoveries, 'etcd-silent'));
    assert.equal(first, 'ClusterUnreachable');
    assert.ok(!simulator.calls.includes('observeEtcd'));
  });

  it('reads the details when a healthy member has raised an alarm, and names the remedy', async () => {
    const cluster = healthyEtcd('etcd-full');
    cluster.model.alarms = 'NOSPACE';
    const simulator = recoveries.host(cluster);
    const found = await checkHealth(recoveries, 'etcd-full', false);
    assert.deepEqual(codesOf(found), ['EtcdOutOfSpace']);
    assert.deepEqual(found.findings[0]?.remedy, { runbook: 'EtcdSpace', target: 'etcd-full' });
    assert.deepEqual([found.healthy, found.recovery, found.notProposed], [false, undefined, undefined]);
    assert.ok(simulator.calls.includes('observeEtcd'));
  });

  it('names the fault of the member and starts EtcdRecovery, which waits for approval', async () => {
    const cluster = damageMemberData(healthyEtcd('etcd-proposed'));
    hostUnhealthy(cluster);
    const found = await checkHealth(recoveries, 'etcd-proposed');
    assert.deepEqual(codesOf(found), ['EtcdMemberDataLost']);
    assert.equal(found.recovery?.started, true, found.notProposed);
    const recovery = latestRun(recoveries, 'etcd-proposed');
    const { runbook, requester } = await untilApprovalRequest(recovery);
    assert.deepEqual([runbook, requester], ['EtcdRecovery', 'health-check']);
    assert.equal((await checkHealth(recoveries, 'etcd-proposed')).recovery?.started, false);
    await approve(recovery);
    assert.equal((await untilFinished(recovery)).outcome.status, 'healed');
  });

  it('proposes nothing for a fault that was observed only once, and reports why', async () => {
    const cluster = changeMemberAddress(healthyEtcd('etcd-seen-once', { etcd: { seenForMs: 120_000 } }));
    hostUnhealthy(cluster);
    const found = await checkHealth(recoveries, 'etcd-seen-once');
    assert.deepEqual(codesOf(found), ['EtcdMemberAddressChanged']);
    assert.equal(found.recovery, undefined);
    assert.match(
      found.notProposed ?? '',
      /observed only once so far, .* later\. A recovery started now would wait for this automatically\.$/,
    );
    assert.deepEqual(cluster.effects, []);
  });

  it('starts EtcdRecovery once a later scheduled check has observed the same fault for long enough', async () => {
    const cluster = damageMemberData(healthyEtcd('etcd-again', { etcd: { seenForMs: 3_000 } }));
    hostUnhealthy(cluster);
    const { client } = recoveries.temporal;
    const schedule = await client.schedule.create({
      scheduleId: healthCheckScheduleId('etcd-again'),
      spec: { intervals: [{ every: '4s' }] },
      action: {
        type: 'startWorkflow',
        workflowType: 'HealthCheck',
        workflowId: 'health-check/etcd-again',
        taskQueue: runbookQueue,
        args: [{ cluster: 'etcd-again', propose: true }],
      },
    });
    try {
      await until(async () => {
        const { info } = await schedule.describe();
        return info.recentActions.length >= 3;
      });
      const { runbook } = await untilApprovalRequest(latestRun(recoveries, 'etcd-again'));
      assert.equal(runbook, 'EtcdRecovery');
      assert.ok(!cluster.effects.some((effect) => !effect.startsWith('operator')));
    } finally {
      await schedule.delete();
    }
    const first = client.workflow.getHandle<() => Promise<HealthCheckResult>>(
      (await firstCheck('etcd-again')) ?? '',
    );
    assert.match((await first.result()).notProposed ?? '', /observed only once so far/);
  });

  it('recovers the kubelet first when kubelet and etcd fail on the same master', async () => {
    const cluster = damageMemberData(healthyEtcd('etcd-both'));
    Object.assign(nodeIn(cluster, 'master-2'), {
      certificate: 'missing',
      bootstrap: { sha256: 'de'.repeat(32), kind: 'rejected' },
    });
    etcdMasterIn(cluster, 'master-2').kubelet = 'unauthenticated';
    hostUnhealthy(cluster);
    const found = await checkHealth(recoveries, 'etcd-both', false);
    assert.ok(codesOf(found).includes('EtcdMemberDataLost'), String(codesOf(found)));
    assert.ok(codesOf(found).includes('KubeletClientCredentialLost'));
    const started = await checkHealth(recoveries, 'etcd-both');
    assert.equal(
      (await untilApprovalRequest(latestRun(recoveries, 'etcd-both'))).runbook,
      'KubeletAuthRecovery',
      started.notProposed,
    );
  });

  /** The ID of the schedule's first check, to which the server appends a timestamp. */
  async function firstCheck(cluster: string): Promise<string | undefined> {
    const { client } = recoveries.temporal;
    const ids: [number, string][] = [];
    for await (const run of client.workflow.list({ query: `WorkflowType = 'HealthCheck'` }))
      if (run.workflowId.startsWith(`health-check/${cluster}-`))
        ids.push([run.startTime.getTime(), run.workflowId]);
    return ids.toSorted(([left], [right]) => left - right)[0]?.[1];
  }
});
