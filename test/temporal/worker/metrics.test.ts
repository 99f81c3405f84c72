import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { freePorts } from '../../../worker/local-server/ports.ts';
import { healthCheckScheduleId, runbookQueue } from '../../../workflows/messages.ts';
import { until } from '../support/processes.ts';
import { startRecovery, untilApprovalRequest } from '../support/recoveries.ts';
import { startTestTemporal, type TestTemporal } from '../support/temporal.ts';
import { spawnWorker, type WorkerProcess } from '../support/worker-process.ts';

const cluster = 'simulated-eu-1';
const runsEnded = (outcome: string) =>
  `cpr_runs_ended_total{cluster="${cluster}",namespace="default",outcome="${outcome}"`;

describe('The monitoring endpoint of a worker', { timeout: 300_000 }, () => {
  let temporal: TestTemporal;
  let directory: string;
  let worker: WorkerProcess;
  let at: string;
  before(async () => {
    temporal = await startTestTemporal();
    directory = await mkdtemp(join(tmpdir(), 'cpr-metrics-'));
    const written = { simulated: './practice.db', approvals: 'open' };
    await writeFile(join(directory, 'clusters.yaml'), JSON.stringify({ clusters: { [cluster]: written } }));
    ({ worker, at } = await startWorker());
  });
  after(async () => {
    await worker?.kill();
    await temporal.close();
    await rm(directory, { recursive: true, force: true });
  });

  async function startWorker(): Promise<{ worker: WorkerProcess; at: string }> {
    const [port] = await freePorts(1);
    const metrics = `127.0.0.1:${port}`;
    const args = ['--config', join(directory, 'clusters.yaml'), '--metrics', metrics];
    const env = { TEMPORAL_ADDRESS: temporal.server.address };
    return { worker: await spawnWorker({ args, env }), at: metrics };
  }

  async function get(path: string, address = at) {
    const response = await fetch(`http://${address}${path}`);
    return { status: response.status, text: await response.text() };
  }

  /** The value of the first sample with this prefix. */
  async function valueOf(sample: string, address = at): Promise<number | undefined> {
    const { text } = await get('/metrics', address);
    const line = text.split('\n').find((each) => each.startsWith(sample));
    return line === undefined ? undefined : Number(line.split(' ').at(-1));
  }

  it('is ready while the worker polls Temporal, and gives the reason while the server is down', async () => {
    await until(async () => (await get('/healthz')).status === 200);
    assert.equal(await valueOf('cpr_worker_ready'), 1);
    await temporal.killServer();
    await until(async () => (await get('/healthz')).status === 503);
    assert.match((await get('/healthz')).text, /^Temporal at 127\.0\.0\.1:\d+ is not responding/);
    assert.equal(await valueOf('cpr_worker_ready'), 0);
    await temporal.startServerAgain();
    await until(async () => (await get('/healthz')).status === 200);
  });

  it('reports when a plan started waiting, even after another worker has taken over', async () => {
    const recovery = await startRecovery(temporal, { cluster });
    const { gate } = await untilApprovalRequest(recovery);
    const opened = `cpr_gate_opened_timestamp_seconds{cluster="${cluster}"}`;
    const since = Date.parse(gate?.opened ?? '') / 1000;
    await until(async () => (await valueOf(opened)) === since);
    await worker.kill();
    ({ worker, at } = await startWorker());
    await until(async () => (await valueOf(opened)) === since);
    await recovery.executeUpdate('abort', { args: [{ by: 'ada', reason: 'a drill' }] });
    await recovery.result();
    await until(async () => (await valueOf(opened)) === undefined);
    // Every outcome starts at 0, or Prometheus would not see an increase on its first run.
    assert.deepEqual([await valueOf(runsEnded('aborted')), await valueOf(runsEnded('healed'))], [1, 0]);
  });

  it('counts each run once, although two workers serve it', async () => {
    const other = await startWorker();
    try {
      const count = async () =>
        ((await valueOf(runsEnded('dry-run'))) ?? 0) + ((await valueOf(runsEnded('dry-run'), other.at)) ?? 0);
      const earlier = await count();
      for (let runs = 0; runs < 4; runs++)
        await (await startRecovery(temporal, { cluster, dryRun: true })).result();
      assert.equal(await count(), earlier + 4);
    } finally {
      await other.worker.kill();
    }
  });

  it('reports the findings and time of the latest scheduled check', async () => {
    assert.equal(await valueOf(`cpr_health_check_interval_seconds{cluster="${cluster}"}`), 0);
    const handle = await temporal.client.schedule.create({
      scheduleId: healthCheckScheduleId(cluster),
      spec: { intervals: [{ every: '1h' }] },
      action: {
        type: 'startWorkflow',
        workflowType: 'HealthCheck',
        taskQueue: runbookQueue,
        args: [{ cluster, propose: false }],
      },
    });
    await handle.trigger();
    await until(
      async () => (await valueOf(`cpr_health_check_timestamp_seconds{cluster="${cluster}"}`)) !== 0,
    );
    assert.equal(
      await valueOf(
        `cpr_findings{cluster="${cluster}",code="KubeletClientCredentialLost",severity="critical"}`,
      ),
      1,
    );
    assert.equal(await valueOf(`cpr_health_check_interval_seconds{cluster="${cluster}"}`), 3600);
  });
});
