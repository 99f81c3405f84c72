import { Client, type WorkflowExecutionInfo } from '@temporalio/client';
import { collectDefaultMetrics, Gauge, Registry } from 'prom-client';
import type { RunState } from '../../domain/run/run.ts';
import { pauseWorkflowId, recoveryWorkflowId, stateQuery } from '../../workflows/messages.ts';
import { createCheckResultReader } from '../temporal/check-results.ts';
import type { ServingWorker } from './readiness.ts';

const secondsOf = (time: string | undefined) => (time === undefined ? 0 : Date.parse(time) / 1000);

/** Half of Prometheus's default scrape timeout. */
const READ_MS = 5000;

const query = `ExecutionStatus = 'Running' AND (RunbookPhase IN ('waiting-for-approval', 'blocked') OR (WorkflowType = 'Brake' AND IncidentState = 'paused'))`;

/** A live worker responds to a query within milliseconds. */
const STATE_MS = 2000;

/**
 * All state is read from Temporal, so every worker reports the same values, even right after a restart. Values that
 * cannot be read are omitted; the readiness check reports why.
 */
export function createGauges(): (worker: ServingWorker | undefined, isReady: boolean) => Promise<string> {
  const registry = new Registry();
  collectDefaultMetrics({ register: registry });
  const gauge = <Label extends string>(name: string, help: string, ...labelNames: Label[]) =>
    new Gauge({ name: `cpr_${name}`, help, labelNames, registers: [registry] });

  const ready = gauge('worker_ready', '1 while this worker is connected to Temporal and polling for tasks');
  const info = gauge(
    'worker_info',
    'Worker version; workers with the same version can continue the same runs',
    'version',
  );
  const served = gauge('cluster_served', 'Clusters served by this worker', 'cluster');
  const since = {
    gate: gauge('gate_opened_timestamp_seconds', 'When a plan started waiting for approval', 'cluster'),
    blocked: gauge(
      'run_blocked_timestamp_seconds',
      'When a failed step started waiting for a decision',
      'cluster',
    ),
    brake: gauge('brake_on_timestamp_seconds', 'When recoveries were paused', 'cluster'),
  };
  const interval = gauge(
    'health_check_interval_seconds',
    'Health check interval; 0 if there is no schedule or it is paused',
    'cluster',
  );
  const lastChecked = gauge(
    'health_check_timestamp_seconds',
    'When the latest scheduled health check ran; 0 if never',
    'cluster',
  );
  const findings = gauge(
    'findings',
    'Findings of the latest scheduled health check',
    'cluster',
    'code',
    'severity',
  );
  const backups = {
    newest: gauge('backup_timestamp_seconds', 'When the newest etcd backup was taken; 0 if never', 'cluster'),
    tested: gauge(
      'backup_tested_timestamp_seconds',
      'When the newest etcd backup that passed the restore test was taken; 0 if never',
      'cluster',
    ),
  };
  const readCheckResults = createCheckResultReader();

  const readWaiting = async (client: Client, own: ReadonlySet<string>) => {
    for (const { what, cluster, since: at } of await listWaiting(client))
      if (own.has(cluster)) since[what].set({ cluster }, at.getTime() / 1000);
  };
  const readChecks = async (client: Client, own: ReadonlySet<string>) => {
    const checks = await readCheckResults(client, own);
    for (const cluster of own) {
      const { everyMs = 0, newest } = checks.get(cluster) ?? {};
      interval.set({ cluster }, everyMs / 1000);
      lastChecked.set({ cluster }, secondsOf(newest?.at));
      if (newest?.backups) {
        backups.newest.set({ cluster }, secondsOf(newest.backups.newest));
        backups.tested.set({ cluster }, secondsOf(newest.backups.tested));
      }
      for (const { code, severity } of newest?.findings ?? []) findings.inc({ cluster, code, severity });
    }
  };

  return async (worker, isReady) => {
    for (const each of Object.values({
      ready,
      info,
      served,
      ...since,
      interval,
      lastChecked,
      findings,
      ...backups,
    }))
      each.reset();
    ready.set(isReady ? 1 : 0);
    if (worker) info.set({ version: worker.version }, 1);
    const own = new Set(worker?.clusters);
    for (const cluster of own) served.set({ cluster }, 1);
    if (worker && isReady) {
      const { connection, namespace } = worker;
      const client = new Client({ connection, namespace });
      const read = () => Promise.allSettled([readWaiting(client, own), readChecks(client, own)]);
      await connection.withDeadline(Date.now() + READ_MS, read);
    }
    return await registry.metrics();
  };
}

/** A run or pause that is waiting for human action. */
interface Waiting {
  what: 'gate' | 'blocked' | 'brake';
  cluster: string;
  since: Date;
}

/** Makes one list call, plus one query per waiting run. */
async function listWaiting(client: Client): Promise<Waiting[]> {
  const found: Promise<Waiting>[] = [];
  for await (const run of client.workflow.list({ query })) found.push(waitingSince(client, run));
  return await Promise.all(found);
}

async function waitingSince(client: Client, run: WorkflowExecutionInfo): Promise<Waiting> {
  const { workflowId, runId, startTime } = run;
  if (run.type === 'Brake')
    return { what: 'brake', cluster: workflowId.slice(pauseWorkflowId('').length), since: startTime };
  const what = run.searchAttributes['RunbookPhase']?.[0] === 'blocked' ? 'blocked' : 'gate';
  // If the query fails, fall back to the run's start time: an early alert is better than a late one.
  const state = await client
    .withDeadline(Date.now() + STATE_MS, () =>
      client.workflow.getHandle(workflowId, runId).query<RunState>(stateQuery),
    )
    .catch(() => undefined);
  const since = what === 'blocked' ? state?.blocked?.since : state?.gate?.opened;
  const cluster = workflowId.slice(recoveryWorkflowId('').length);
  return { what, cluster, since: since === undefined ? startTime : new Date(since) };
}
