import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it } from 'node:test';
import { gatewayOf } from '../../../client/temporal/gateway.ts';
import { workflowBundle } from '../../../worker/bundle.ts';
import { startWorkers } from '../../../worker/run-worker.ts';
import { simulate } from '../../activities/simulator/simulator.ts';
import { brokenCluster } from '../../activities/simulator/state.ts';
import { startRecovery, untilApprovalRequest } from '../support/recoveries.ts';
import { temporalActivities } from '../support/temporal-activities.ts';
import { startTestTemporal } from '../support/temporal.ts';
import { testInventory } from '../support/workers.ts';

it('cpr reports a version mismatch, not a lost run, when the worker cannot continue a run', async () => {
  const temporal = await startTestTemporal();
  const directory = await mkdtemp(join(tmpdir(), 'cpr-version-'));
  const { codePath } = await workflowBundle();
  const other = join(directory, 'other.js');
  await writeFile(
    other,
    (await readFile(codePath, 'utf8')).replaceAll('observeControlPlane', 'observeInAnotherWay'),
  );
  const { activities } = simulate(brokenCluster('versions'));
  const serve = (bundle: string) =>
    startWorkers({
      activities: { ...activities, ...temporalActivities },
      inventory: testInventory(['versions']),
      bundle: { codePath: bundle },
      connection: temporal.nativeConnection,
      namespace: 'default',
      shutdownGraceMs: 0,
    });
  let workers = await serve(codePath);
  try {
    const recovery = await startRecovery(temporal, { cluster: 'versions' });
    await untilApprovalRequest(recovery);
    await workers.stop();
    workers = await serve(other);
    const { client, server } = temporal;
    const gateway = gatewayOf({ client, place: { address: server.address, namespace: 'default' } });
    const run = { cluster: 'versions', workflowId: recovery.workflowId, runId: recovery.firstExecutionRunId };
    await assert.rejects(gateway.state(run), /started by a different worker version/);
  } finally {
    await workers.stop();
    await temporal.close();
    await rm(directory, { recursive: true });
  }
});
