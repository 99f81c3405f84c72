import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before } from 'node:test';
import { gatewayOf } from '../../../../client/temporal/gateway.ts';
import { createActivities } from '../../../../worker/activities.ts';
import { workflowBundle } from '../../../../worker/bundle.ts';
import { loadInventory } from '../../../../worker/config/inventory.ts';
import { type RunningWorkers, startWorkers } from '../../../../worker/run-worker.ts';
import { type HealthCheckResult, triggeredCheckId } from '../../../../workflows/messages.ts';
import { alertsAfter } from '../../../support/pagerduty.ts';
import { type Receiver, respondWith, startReceiver } from '../../../support/receiver.ts';
import { until } from '../../support/processes.ts';
import { startTestTemporal, type TestTemporal } from '../../support/temporal.ts';

/**
 * For the enclosing `describe`: real workers and activities for practice clusters, which notify a JSON webhook and
 * PagerDuty. `clusters` has the inventory settings of each, by its name without `simulated-`.
 */
export function practiceSite(clusters: Record<string, object>, globalKeys: object = {}) {
  const directory = mkdtempSync(join(tmpdir(), 'cpr-notify-'));
  const config = join(directory, 'clusters.yaml');
  let temporal: TestTemporal;
  let workers: RunningWorkers;
  let hook: Receiver;
  let pager: Receiver;

  async function start(): Promise<void> {
    const inventory = await loadInventory(config);
    workers = await startWorkers({
      activities: createActivities(inventory),
      inventory,
      bundle: await workflowBundle(),
      connection: temporal.nativeConnection,
      namespace: 'default',
      shutdownGraceMs: 0,
    });
  }

  before(async () => {
    [temporal, hook, pager] = await Promise.all([
      startTestTemporal(),
      startReceiver(),
      startReceiver(respondWith(202)),
    ]);
    writeFileSync(join(directory, 'hook'), hook.address);
    writeFileSync(join(directory, 'pager'), 'R0UTINGKEY');
    const common = { approvals: 'open', notify: ['hook', 'pager'], policy: { soak: '1s' } };
    const entries = Object.entries(clusters).map(([name, settings]) => [
      `simulated-${name}`,
      { simulated: `./${name}.db`, ...common, ...settings },
    ]);
    const notify = { hook: { json: './hook' }, pager: { pagerduty: './pager', address: pager.address } };
    const reports = { directory: './reports', git: false };
    // JSON is valid YAML.
    writeFileSync(
      config,
      JSON.stringify({ ...globalKeys, notify, reports, clusters: Object.fromEntries(entries) }),
    );
    await start();
  });
  after(async () => {
    await workers?.stop();
    await temporal?.close();
    hook?.close();
    pager?.close();
    rmSync(directory, { recursive: true, force: true });
  });

  const gateway = () =>
    gatewayOf({ client: temporal.client, place: { address: temporal.server.address, namespace: 'default' } });
  const resultOf = (workflowId: string, runId?: string) =>
    temporal.client.workflow.getHandle<() => Promise<HealthCheckResult>>(workflowId, runId).result();

  function cluster(shortName: string) {
    const name = `simulated-${shortName}`;
    const messages = () => hook.got.map(({ body }) => body).filter((body) => body['cluster'] === name);
    const events = () =>
      messages().map(({ event, finding, status }) => [event, finding ?? status ?? []].flat().join(' '));
    return {
      name,
      file: { path: join(directory, `${shortName}.db`) },
      messages,
      /** Waits for as many messages as expected, then compares them. */
      async expectEvents(...expected: string[]) {
        await until(() => events().length >= expected.length).catch(() => {});
        assert.deepEqual(events(), expected);
      },
      /** Waits until PagerDuty has these alerts, each as its severity and its state. */
      async expectAlerts(...expected: string[]) {
        await until(() => String(alertsIn(pager, name)) === String(expected)).catch(() => {});
        assert.deepEqual(alertsIn(pager, name), expected);
      },
      /** Waits until an alert has been updated with this text. */
      untilAlertSays: (text: RegExp) =>
        until(() =>
          pager.got.some(
            ({ body }) => String(body['dedup_key']).includes(`/${name}/`) && text.test(JSON.stringify(body)),
          ),
        ),
      async alert() {
        await gateway().requestHealthCheck(name, 'alertmanager');
        return await resultOf(triggeredCheckId(name));
      },
      /** Runs the check of the cluster's schedule now, and creates the schedule if needed. */
      async scheduledCheck(everyMs = 365 * 86_400_000) {
        await gateway().schedule.set(name, everyMs);
        const schedule = temporal.client.schedule.getHandle(`health-check/${name}`);
        const latest = async () => (await schedule.describe()).info.recentActions.at(-1)?.action.workflow;
        const previous = (await latest())?.firstExecutionRunId;
        await gateway().schedule.trigger(name);
        await until(async () => (await latest())?.firstExecutionRunId !== previous);
        const { workflowId, firstExecutionRunId } = (await latest())!;
        const history = () =>
          temporal.client.workflow.getHandle(workflowId, firstExecutionRunId).fetchHistory();
        return { ...(await resultOf(workflowId, firstExecutionRunId)), history };
      },
    };
  }

  return {
    get temporal() {
      return temporal;
    },
    directory,
    config,
    gateway,
    cluster,
    async restartWorkers() {
      await workers.stop();
      await start();
    },
  };
}

function alertsIn({ got }: Receiver, cluster: string): string[] {
  return alertsAfter(got.map(({ body }) => body))
    .filter(({ key }) => key.startsWith(`cpr/${cluster}/`))
    .map(({ state }) => state);
}
