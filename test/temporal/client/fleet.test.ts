import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { NativeConnection } from '@temporalio/worker';
import { failure } from '../../../activities/common/failure.ts';
import type { Activities } from '../../../activities/contract.ts';
import type { StatusRow } from '../../../client/commands/status/health.ts';
import { healthyChecks, listChecks } from '../../../client/temporal/checks/latest-checks.ts';
import { healthCheckScheduleId, runbookQueue } from '../../../workflows/messages.ts';
import { brokenCluster, healthyCluster, nodeIn } from '../../activities/simulator/state.ts';
import { typeCommand } from '../support/approvals/command-line.ts';
import { checkHealth } from '../support/approvals/health-checks.ts';
import { until } from '../support/processes.ts';
import { serveClusters } from '../support/served-clusters.ts';
import { temporalActivities } from '../support/temporal-activities.ts';
import { testInventory, withWorker } from '../support/workers.ts';

const names = [
  'fleet-broken',
  'fleet-well',
  'fleet-shared',
  'fleet-busy',
  'fleet-slow',
  'fleet-a',
  'fleet-b',
  'fleet-c',
  'fleet-d',
];

describe('a fleet on a real Temporal server', { timeout: 540_000 }, () => {
  const recoveries = serveClusters(names);

  const cpr = (line: string) => typeCommand(line, { TEMPORAL_ADDRESS: recoveries.temporal.server.address });

  async function statusOf(cluster: string): Promise<StatusRow | undefined> {
    const { out, err } = await cpr('status -o json');
    const { clusters, missing } = JSON.parse(out || err) as { clusters: StatusRow[]; missing: string[] };
    assert.deepEqual(missing, []);
    return clusters.find((row) => row.cluster === cluster);
  }

  const scheduleOf = (cluster: string) =>
    recoveries.temporal.client.schedule.getHandle(healthCheckScheduleId(cluster));

  async function triggerCheck(cluster: string): Promise<void> {
    const before = (await scheduleOf(cluster).describe()).info.recentActions.length;
    await cpr(`schedule trigger ${cluster}`);
    await until(async () => (await scheduleOf(cluster).describe()).info.recentActions.length > before);
  }

  it('shows the latest scheduled result, when that state began, and the waiting recovery', async () => {
    recoveries.host(brokenCluster('fleet-broken'));
    await cpr('schedule set fleet-broken --every 1h');
    assert.equal((await statusOf('fleet-broken'))?.health, 'unknown');
    await triggerCheck('fleet-broken');
    await until(async () => (await statusOf('fleet-broken'))?.state?.phase === 'waiting-for-approval');
    const first = await statusOf('fleet-broken');
    assert.equal(first?.health, 'critical');
    assert.match(first.headline, /kubelet cannot authenticate/);
    assert.equal(first.since, first.look?.at);

    await triggerCheck('fleet-broken');
    await until(async () => (await statusOf('fleet-broken'))?.look?.at !== first.look?.at);
    assert.equal((await statusOf('fleet-broken'))?.since, first.since);
    assert.match((await cpr('status')).out, /^critical .* fleet-broken: .*\n.*\n? +Needs approval/m);
  });

  it('uses the most recent result, whether from cpr diagnose or from the schedule', async () => {
    const { cluster } = recoveries.host(healthyCluster('fleet-well'));
    await cpr('schedule set fleet-well --every 1h');
    await triggerCheck('fleet-well');
    await until(async () => (await statusOf('fleet-well'))?.health === 'healthy');
    const session = { client: recoveries.temporal.client, place: { address: '', namespace: 'default' } };
    const listed = async () => [...(await healthyChecks(session, 100)).values()];
    await until(async () => (await listed()).length > 0);
    assert.deepEqual(
      (await listed()).map((check) => check.cluster),
      ['fleet-well'],
    );
    nodeIn(cluster, 'master-2').etcdHealthy = false;
    await cpr('diagnose fleet-well');
    await until(async () => (await statusOf('fleet-well'))?.health !== 'healthy');
    nodeIn(cluster, 'master-2').etcdHealthy = true;
    await triggerCheck('fleet-well');
    await until(async () => (await statusOf('fleet-well'))?.health === 'healthy');
  });

  it('shows the previous result instead of waiting for a running check', async () => {
    const simulator = recoveries.host(healthyCluster('fleet-slow'));
    await cpr('schedule set fleet-slow --every 1h');
    await triggerCheck('fleet-slow');
    await until(async () => (await statusOf('fleet-slow'))?.health === 'healthy');
    const shown = Promise.withResolvers<void>();
    simulator.intercept('observeControlPlane', (perform) => shown.promise.then(perform));
    try {
      await triggerCheck('fleet-slow');
      const session = { client: recoveries.temporal.client, place: { address: '', namespace: 'default' } };
      await until(async () => (await listChecks(session)).get('fleet-slow')?.scheduled.length === 2);
      assert.equal((await statusOf('fleet-slow'))?.health, 'healthy');
    } finally {
      shown.resolve();
    }
  });

  it('shares the checks of one cluster among workers', async () => {
    const simulator = recoveries.host(healthyCluster('fleet-shared'));
    // A worker runs at most ten observations concurrently, and each one here waits for the twelfth.
    const all = Promise.withResolvers<void>();
    let started = 0;
    simulator.intercept('observeControlPlane', async (perform) => {
      if (++started === 12) all.resolve();
      await all.promise;
      return await perform();
    });
    const { server } = recoveries.temporal;
    const nativeConnection = await NativeConnection.connect({ address: server.address });
    const activities = { ...simulator.activities, ...temporalActivities } as Activities;
    const options = { activities, inventory: testInventory(['fleet-shared']) };
    try {
      await withWorker({ nativeConnection }, options, async () => {
        const checks = Array.from({ length: 12 }, () => checkHealth(recoveries, 'fleet-shared', false));
        for (const { healthy } of await Promise.all(checks)) assert.equal(healthy, true);
      });
    } finally {
      all.resolve();
      await nativeConnection.close();
    }
  });

  it('waits for a busy worker instead of reporting the cluster as unreachable', async () => {
    const simulator = recoveries.host(healthyCluster('fleet-busy'));
    simulator.intercept('observeControlPlane', () =>
      Promise.reject(failure('WorkerBusy', 'too many checks')),
    );
    const check = await recoveries.temporal.client.workflow.start('HealthCheck', {
      workflowId: 'busy',
      taskQueue: runbookQueue,
      args: [{ cluster: 'fleet-busy', propose: false }],
    });
    await until(async () => {
      const { events } = await check.fetchHistory();
      assert.ok(!events!.some((event) => event.workflowExecutionCompletedEventAttributes));
      return events!.some((event) => event.timerStartedEventAttributes);
    });
    await check.terminate();
  });

  it('staggers the checks of a fleet', async () => {
    const offsets = new Set<number | undefined>();
    for (const cluster of ['fleet-a', 'fleet-b', 'fleet-c', 'fleet-d']) {
      assert.match((await cpr(`schedule set ${cluster} --every 5m`)).out, /created/);
      assert.match((await cpr(`schedule set ${cluster} --every 5m`)).out, /unchanged/);
      offsets.add((await scheduleOf(cluster).describe()).spec.intervals?.[0]?.offset);
    }
    assert.equal(offsets.size, 4);
  });
});
