import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { onCluster } from '../../../activities/simulator/file.ts';
import { sendResponse } from '../support/approvals/commands.ts';
import { makeApprovers, refusedAs, signedResponse } from '../support/approvals/signed-approvals.ts';
import { startRecovery, untilApprovalRequest, untilFinished, untilState } from '../support/recoveries.ts';
import { startTestTemporal, type TestTemporal } from '../support/temporal.ts';
import { spawnWorker, type WorkerProcess } from '../support/worker-process.ts';

const cluster = 'simulated-eu-1';

describe('A practice cluster of the inventory', { timeout: 300_000 }, () => {
  let temporal: TestTemporal;
  const approvers = makeApprovers();
  let directory: string;
  const workers: WorkerProcess[] = [];
  before(async () => {
    temporal = await startTestTemporal();
    directory = await mkdtemp(join(tmpdir(), 'cpr-practice-'));
  });
  after(async () => {
    await Promise.all(workers.map((worker) => worker.kill()));
    await temporal.close();
    await rm(directory, { recursive: true, force: true });
  });

  /** Starts the real worker, as `npm run worker` does. */
  async function startWorker(): Promise<WorkerProcess> {
    const config = join(directory, 'clusters.yaml');
    const { allowedSigners, revoked } = approvers;
    const written = {
      simulated: './practice.db',
      approvals: 'signed',
      approvers: { allowedSigners, revoked },
    };
    // JSON is valid YAML.
    await writeFile(config, JSON.stringify({ clusters: { [cluster]: written } }));
    const env = { TEMPORAL_ADDRESS: temporal.server.address };
    const worker = await spawnWorker({ args: ['--config', config], env });
    workers.push(worker);
    return worker;
  }

  it('is recovered only with a signed approval, and each action runs once although the worker is killed', async () => {
    const first = await startWorker();
    const recovery = await startRecovery(temporal, { cluster });
    const state = await untilApprovalRequest(recovery);
    const response = signedResponse(state, { keys: approvers.keys, by: 'anna' });
    const { signature: _, ...unsigned } = response;
    await refusedAs(recovery, unsigned, 'NoSignature');
    await refusedAs(recovery, signedResponse(state, { keys: approvers.keys, by: 'mallory' }), 'UnknownKey');
    await sendResponse(recovery, response);

    await untilState(recovery, ({ steps }) =>
      steps.some(({ id, state: is }) => id === 'restart' && is === 'running'),
    );
    await first.kill();
    await startWorker();
    const { outcome, report } = await untilFinished(recovery);
    assert.equal(outcome.status, 'healed');
    assert.match(report, /\| simulated GET nodes\/master-1 \|/);
    assert.match(report, /Restarted the kubelet on master-1 \(simulated\)\./);
    const file = { path: join(directory, 'practice.db'), name: cluster, scripts: {} };
    const effects = await onCluster(file, AbortSignal.timeout(10_000), async (kept) => kept.effects);
    assert.deepEqual(effects, [
      'back up master-1',
      'pause masters',
      'install bootstrap master-1',
      'restart master-1',
      'approve uid-csr-1',
      'graduate master-1',
      'resume masters',
    ]);
  });
});
