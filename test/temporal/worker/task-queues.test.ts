import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { openGuardIds, retainedWorkflowIds } from '../../../client/temporal/runs/list-runs.ts';
import type { Check } from '../../../domain/check.ts';
import { typeCommand } from '../support/approvals/command-line.ts';
import { until } from '../support/processes.ts';
import { recordHistory, recordLast } from '../support/record-history.ts';
import { type Recovery, startRecovery, untilApprovalRequest, untilState } from '../support/recoveries.ts';
import { startTestTemporal, type TestTemporal } from '../support/temporal.ts';
import { spawnWorker, type WorkerProcess } from '../support/worker-process.ts';
import { countPolls } from './count-polls.ts';

const own = ['simulated-own-1', 'simulated-own-2'];
const sharing = Array.from({ length: 30 }, (_, number) => `simulated-${number}`);

describe('A worker whose clusters were moved to a shared task queue', { timeout: 300_000 }, () => {
  let temporal: TestTemporal;
  let directory: string;
  let proxy: Awaited<ReturnType<typeof countPolls>>;
  let worker: WorkerProcess;
  let recovery: Recovery;

  async function startWorker(address: string, shared: object, ...args: string[]): Promise<WorkerProcess> {
    const config = join(directory, 'clusters.yaml');
    const clusters = Object.fromEntries([
      ...own.map((name) => [name, { simulated: `${name}.db` }] as const),
      ...sharing.map((name) => [name, { simulated: `${name}.db`, ...shared }] as const),
    ]);
    await writeFile(config, JSON.stringify({ defaults: { approvals: 'open' }, clusters }));
    return spawnWorker({ args: ['--config', config, ...args], env: { TEMPORAL_ADDRESS: address } });
  }

  /** This client has no inventory. */
  const cpr = (line: string) => typeCommand(line, { TEMPORAL_ADDRESS: temporal.server.address });

  before(async () => {
    temporal = await startTestTemporal();
    directory = await mkdtemp(join(tmpdir(), 'cpr-queues-'));
    proxy = await countPolls(temporal.server.address);
    // This worker runs the workflow but not its cluster, so the first activity stays on the cluster's own queue.
    worker = await startWorker(temporal.server.address, {}, '--cluster', own[0]!);
    recovery = await startRecovery(temporal, { cluster: 'simulated-7' });
    await until(async () => {
      const { pendingActivities } = (await recovery.describe()).raw;
      return (pendingActivities ?? []).some((one) => one.activityOptions?.taskQueue?.name !== 'runbooks');
    });
    await worker.stop();
    worker = await startWorker(proxy.address, { taskQueue: 'fleet' });
  });
  after(async () => {
    await worker.kill();
    proxy.close();
    await temporal.close();
    await rm(directory, { recursive: true, force: true });
  });

  it('continues a run that waits on the former queue, and sends its next activities to the shared one', async () => {
    const { digest } = await untilApprovalRequest(recovery);
    assert.equal((await cpr(`approve simulated-7 --digest ${digest}`)).code, 0);
    await untilState(recovery, ({ steps }) => steps[0]?.state === 'done');
    const { events } = await recovery.fetchHistory();
    const queues = events!.map((event) => event.activityTaskScheduledEventAttributes?.taskQueue?.name);
    const used = queues.filter((name) => name && name !== 'runbooks');
    assert.deepEqual([...new Set(used)], ['cluster/simulated-7', 'shared/fleet']);
    await recordHistory(recovery, 'shared-queue-open');
  });

  it('is found by a client without an inventory', async () => {
    for (const cluster of ['simulated-3', own[1]]) {
      const { code, out, err } = await cpr(`diagnose ${cluster}`);
      assert.equal(code, 3, err);
      assert.match(out, /kubelet/);
    }
    const { out } = await cpr('doctor simulated-3 -o json');
    const { checks } = JSON.parse(out) as { checks: Check[] };
    assert.equal(checks.find(({ name }) => name === 'worker')?.state, 'good');
    assert.equal(checks.find(({ name }) => name === 'simulated')?.state, 'good');
    await recordLast(temporal.client, 'AccessCheck', 'access-check');
    await recordLast(temporal.client, 'SharedQueues', 'shared-queues');
  });

  it('keeps one poll open for each own queue, and four each for the shared queue and the runbooks', async () => {
    const expected = own.length + ['cluster/simulated-7'].length + 4 + 4;
    await until(() => proxy.polls.open >= expected);
    assert.equal(proxy.polls.peak, expected);
  });

  it('logs no warning', () => {
    const warnings = worker.lines.filter(
      ({ level, msg }) => level !== 'info' && !/retention/i.test(msg ?? ''),
    );
    assert.deepEqual(warnings, []);
  });

  it('has its recoveries listed by cpr runs', async () => {
    const waiting = await startRecovery(temporal, { cluster: 'simulated-9' });
    await until(async () =>
      /needs approval +KubeletAuthRecovery +simulated-9$/m.test((await cpr('runs')).out),
    );
    assert.match((await cpr('runs simulated-8')).out, /^No recoveries found/);
    assert.match((await cpr('runs --runbook EtcdSpace')).out, /^No recoveries found/);
    const session = { client: temporal.client, place: { address: '', namespace: 'default' } };
    assert.deepEqual(
      await retainedWorkflowIds(session),
      new Set(['recovery/simulated-7', 'recovery/simulated-9']),
    );
    await waiting.terminate();
    await until(async () => /terminated +KubeletAuthRecovery$/m.test((await cpr('runs simulated-9')).out));
    assert.doesNotMatch((await cpr('runs --open')).out, /simulated-9/);
  });

  it('has its guards listed while they are open', async () => {
    const session = { client: temporal.client, place: { address: '', namespace: 'default' } };
    const options = { workflowId: 'guard/prod/qr-1', taskQueue: 'unserved' };
    const guard = await temporal.client.workflow.start('OldMemberGuard', options);
    await until(async () => (await openGuardIds(session)).join() === options.workflowId);
    await guard.terminate();
    await until(async () => (await openGuardIds(session)).length === 0);
  });
});
