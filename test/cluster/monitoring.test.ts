import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { parse } from 'yaml';
import { mustRun } from '../../lib/process.ts';
import { freePorts } from '../../worker/local-server/ports.ts';
import { healthCheckScheduleId, pauseWorkflowId, runbookQueue } from '../../workflows/messages.ts';
import { until } from '../temporal/support/processes.ts';
import { startRecovery, untilApprovalRequest } from '../temporal/support/recoveries.ts';
import { startTestTemporal, type TestTemporal } from '../temporal/support/temporal.ts';
import { spawnWorker, type WorkerProcess } from '../temporal/support/worker-process.ts';
import { installPrometheus, type Prometheus, startPrometheus } from './prometheus.ts';

const root = join(import.meta.dirname, '../..');
const alerts = join(root, 'deploy/monitoring/alerts.yaml');

describe('deploy/monitoring', { timeout: 540_000 }, () => {
  let temporal: TestTemporal;
  let directory: string;
  let worker: WorkerProcess;
  let prometheus: Prometheus;

  before(async () => {
    await installPrometheus();
    temporal = await startTestTemporal();
    await startRunOfAnotherVersion(temporal);
    directory = await mkdtemp(join(tmpdir(), 'cpr-monitoring-'));
    const config = join(directory, 'clusters.yaml');
    const clusters = {
      'simulated-eu-1': { simulated: './practice.db', approvals: 'open' },
      // Not a practice cluster's state file, so every observation fails.
      'simulated-lost': { simulated: './clusters.yaml' },
      east: { api: { kubeconfig: './none' }, masters: { 'master-0': { address: '192.0.2.1' } } },
    };
    await writeFile(config, JSON.stringify({ clusters }));
    const [port] = await freePorts(1);
    const target = `127.0.0.1:${port}`;
    const env = { TEMPORAL_ADDRESS: temporal.server.address };
    worker = await spawnWorker({ args: ['--config', config, '--metrics', target], env });
    prometheus = await startPrometheus({ directory, target, rules: alerts });
  });
  after(async () => {
    await prometheus?.stop();
    await worker?.kill();
    await temporal?.close();
    await rm(directory, { recursive: true, force: true });
  });

  it('has alert rules that fire on time and not earlier', async () => {
    await mustRun(['promtool', 'check', 'rules', alerts]);
    await mustRun(['promtool', 'test', 'rules', join(root, 'test/deploy/alerts.yaml')]);
  });

  it('uses only metrics that the worker exports in its rules and dashboard', async () => {
    await triggerAlertConditions();
    const queries = [...(await selectorsOfRules()), ...(await queriesOfDashboard())];
    let empty = queries;
    await until(async () => {
      const answers = await Promise.all(empty.map((query) => prometheus.query(query)));
      empty = empty.filter((_, index) => answers[index]?.length === 0);
      return empty.length === 0;
    }, 180).catch(() => {});
    assert.deepEqual(empty, []);
    const rules = await prometheus.rules();
    assert.ok(rules.size > 0);
    assert.deepEqual(
      [...rules].filter(([, health]) => health !== 'ok'),
      [],
    );
  });

  /** Triggers one of each condition that raises an alert. */
  async function triggerAlertConditions(): Promise<void> {
    const { workflow, schedule } = temporal.client;
    for (const cluster of ['simulated-eu-1', 'simulated-lost']) {
      await schedule.create({
        scheduleId: healthCheckScheduleId(cluster),
        spec: { intervals: [{ every: '5s' }] },
        action: {
          type: 'startWorkflow',
          workflowType: 'HealthCheck',
          taskQueue: runbookQueue,
          args: [{ cluster, propose: false }],
        },
      });
    }
    const cluster = 'simulated-eu-1';
    const first = await startRecovery(temporal, { cluster });
    await untilApprovalRequest(first);
    await until(async () => (await prometheus.query('cpr_runs_ended_total')).length > 0);
    await first.executeUpdate('abort', { args: [{ by: 'ada', reason: 'a drill' }] });
    await first.result();
    await untilApprovalRequest(await startRecovery(temporal, { cluster }));
    await workflow.start('Brake', {
      workflowId: pauseWorkflowId(cluster),
      taskQueue: runbookQueue,
      args: [{ cluster, by: 'ada', reason: 'a drill' }],
    });
  }
});

/** A blocked run whose history no worker can replay. Call before a worker polls. */
async function startRunOfAnotherVersion({ client }: TestTemporal): Promise<void> {
  const { workflowService, options } = client;
  const { namespace } = options;
  await client.workflow.start('KubeletAuthRecovery', {
    workflowId: 'recovery/east',
    taskQueue: runbookQueue,
    args: [{ cluster: 'east', requester: 'ada' }],
    searchAttributes: { ClusterId: ['east'], RunbookPhase: ['blocked'] },
  });
  const { taskToken } = await client.withDeadline(Date.now() + 60_000, () =>
    workflowService.pollWorkflowTaskQueue({ namespace, taskQueue: { name: runbookQueue } }),
  );
  const startTimer = {
    commandType: 3,
    startTimerCommandAttributes: { timerId: 'unknown', startToFireTimeout: { nanos: 1e8 } },
  };
  // oxlint-disable-next-line typescript/no-unsafe-enum-assignment -- there is no name to import
  await workflowService.respondWorkflowTaskCompleted({ namespace, taskToken, commands: [startTimer] });
}

/** Selectors for each metric and label that a rule uses, with any label value. */
async function selectorsOfRules(): Promise<string[]> {
  const { groups } = parse(await readFile(alerts, 'utf8')) as { groups: { rules: { expr: string }[] }[] };
  const expressions = groups.flatMap(({ rules }) => rules.map(({ expr }) => expr)).join('\n');
  const found = [...expressions.matchAll(/\b((?:cpr|temporal)_\w+)(?:\{([^}]*)\})?/g)];
  assert.ok(found.length > 0);
  return found.map(([, name = '', labels = '']) => {
    const names = [...labels.matchAll(/\w+(?=[=!])/g)].map(([label]) => `${label}!=""`);
    return `${name}{${names.join(', ')}}`;
  });
}

/** The dashboard's queries as Grafana would send them for all clusters. */
async function queriesOfDashboard(): Promise<string[]> {
  const { panels } = JSON.parse(await readFile(join(root, 'deploy/monitoring/dashboard.json'), 'utf8')) as {
    panels: { targets?: { expr: string }[] }[];
  };
  const queries = panels.flatMap(({ targets = [] }) => targets.map(({ expr }) => expr));
  assert.ok(queries.length > 0);
  return queries.map((query) =>
    query
      .replaceAll('$cluster', '.*')
      .replaceAll('$__rate_interval', '1m')
      .replaceAll('$__range', '10m')
      // A panel shows 0 when there is no data, but this test requires data.
      .replace(/ or vector\(0\)$/, ''),
  );
}
