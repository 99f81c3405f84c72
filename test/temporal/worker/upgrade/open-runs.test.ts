import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { NativeConnection } from '@temporalio/worker';
import { workflowBundle } from '../../../../worker/bundle.ts';
import { createLogger } from '../../../../worker/logger.ts';
import { replayOpenRuns } from '../../../../worker/upgrade/replay-open-runs.ts';
import { startWithHandover } from '../../../../worker/upgrade/start-with-handover.ts';
import { simulate, type Simulator } from '../../../activities/simulator/simulator.ts';
import { brokenCluster } from '../../../activities/simulator/state.ts';
import { approve } from '../../support/approvals/commands.ts';
import { until } from '../../support/processes.ts';
import { startRecovery, untilApprovalRequest, untilFinished } from '../../support/recoveries.ts';
import { temporalActivities } from '../../support/temporal-activities.ts';
import { startTestTemporal, type TestTemporal } from '../../support/temporal.ts';
import { testInventory } from '../../support/workers.ts';

describe('A worker of another version', { timeout: 400_000 }, () => {
  let temporal: TestTemporal;
  let directory: string;
  let ours: string;
  let others: string;
  before(async () => {
    temporal = await startTestTemporal();
    directory = await mkdtemp(join(tmpdir(), 'cpr-open-runs-'));
    ({ codePath: ours } = await workflowBundle());
    others = join(directory, 'others.js');
    const code = await readFile(ours, 'utf8');
    await writeFile(others, code.replaceAll('observeControlPlane', 'observeInAnotherWay'));
  });
  after(async () => {
    await temporal.close();
    await rm(directory, { recursive: true });
  });

  /** Starts a worker with these workflows and captures its log. */
  async function serve({ activities, cluster }: Simulator, codePath: string, timeoutMs = 75_000) {
    const log = join(directory, `${cluster.name}-${codePath === ours ? 'ours' : 'others'}.log`);
    // Two workers of one queue cannot share a connection.
    const connection = await NativeConnection.connect({ address: temporal.server.address });
    const workers = await startWithHandover(
      {
        activities: { ...activities, ...temporalActivities },
        inventory: testInventory([cluster.name]),
        bundle: { codePath },
        connection,
        namespace: 'default',
        identity: codePath === ours ? 'ours@test' : 'others@test',
        shutdownGraceMs: 0,
        logger: createLogger({ destination: log }),
      },
      { checkIntervalMs: 200, pollerTimeoutMs: timeoutMs, maxBacklogAgeMs: 1_000 },
    );
    let stopped: Promise<void> | undefined;
    const stop = () => (stopped ??= workers.stop().then(() => connection.close()));
    return { ...workers, stop, logged: () => readFile(log, 'utf8') };
  }

  it('leaves the runs to the workers that serve them, names the runs to finish first, and takes over when no worker takes their tasks', async () => {
    const simulator = simulate(brokenCluster('left'));
    const first = await serve(simulator, ours);
    const recovery = await startRecovery(temporal, { cluster: 'left' });
    await untilApprovalRequest(recovery);
    const second = await serve(simulator, others);
    try {
      assert.deepEqual(second.queues, ['cluster/left']);
      assert.match(
        await second.logged(),
        /serving the runs: ours@test.*Before you stop them, let these runs finish: recovery\/left/,
      );
      await approve(recovery);
      assert.equal((await untilFinished(recovery)).outcome.status, 'healed');
      const events = (await recovery.fetchHistory()).events ?? [];
      assert.ok(
        !events.some((event) => event.workflowTaskFailedEventAttributes),
        'no task went to the second',
      );
      // Otherwise its first observation could be scheduled by either version.
      await temporal.client.workflow.getHandle('follow-up/left/master-1').terminate();
      await first.stop();
      await startRecovery(temporal, { cluster: 'next' });
      await until(async () => (await second.logged()).includes('worker now also serves runs'));
    } finally {
      await Promise.all([first.stop(), second.stop()]);
    }
    await temporal.client.workflow.getHandle('recovery/next').terminate();
  });

  it('serves the runs once no other worker does, and logs which run is stalled', async () => {
    const serving = async () => {
      const { workflowService } = temporal.client;
      const request = { namespace: 'default', taskQueue: { name: 'runbooks' } };
      const { pollers } = await workflowService.describeTaskQueue(request);
      return pollers.map(({ identity }) => identity);
    };
    const simulator = simulate(brokenCluster('still'));
    const able = await serve(simulator, ours);
    const recovery = await startRecovery(temporal, { cluster: 'still' });
    await untilApprovalRequest(recovery);
    await able.stop();
    const unable = await serve(simulator, others, 1_000);
    try {
      await until(async () => /are stalled.*recovery\/still/.test(await unable.logged()));
      await until(async () => (await serving()).includes('others@test'));
    } finally {
      await unable.stop();
    }
  });

  it('reports the runs that it could not replay: a history that is too large, and runs past the time limit', async () => {
    const { client } = temporal;
    const replay = (withinMs: number, historyBytes: number) =>
      replayOpenRuns(client, { codePath: ours }, 'no such code', { withinMs, historyBytes });
    const long = await replay(60_000, 10);
    assert.equal(long.fine, 0);
    assert.match(long.unknown[0] ?? '', /^recovery\/\w+: its history of \d+ (B|KiB) is too large/);
    const late = await replay(0, 1e9);
    assert.deepEqual(late.unknown, ['1 more runs: the replay time limit was reached.']);
    assert.deepEqual(await replay(60_000, 1e9), { fine: 1, stuck: [], unknown: [] });
  });
});
