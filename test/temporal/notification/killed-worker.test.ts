import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it } from 'node:test';
import { startReceiver } from '../../support/receiver.ts';
import { abort } from '../support/approvals/commands.ts';
import { until } from '../support/processes.ts';
import { startRecovery } from '../support/recoveries.ts';
import { startTestTemporal } from '../support/temporal.ts';
import { spawnWorker } from '../support/worker-process.ts';

const cluster = 'simulated-eu-1';

it('no notification is lost when the worker is killed while sending it', { timeout: 300_000 }, async (t) => {
  const temporal = await startTestTemporal();
  t.after(() => temporal.close());
  const directory = await mkdtemp(join(tmpdir(), 'cpr-killed-'));
  t.after(() => rm(directory, { recursive: true }));
  // The first request never gets a response.
  const ops = await startReceiver((response, request) => request > 1 && response.end());
  t.after(() => ops.close());
  await writeFile(join(directory, 'ops-webhook'), ops.address);
  const config = join(directory, 'clusters.yaml');
  const clusters = { [cluster]: { simulated: './practice.db', approvals: 'open' } };
  // JSON is valid YAML.
  await writeFile(config, JSON.stringify({ notify: { ops: { json: './ops-webhook' } }, clusters }));
  const startWorker = async () => {
    const worker = await spawnWorker({
      args: ['--config', config],
      env: { TEMPORAL_ADDRESS: temporal.server.address, NO_PROXY: '127.0.0.1' },
    });
    t.after(() => worker.kill());
    return worker;
  };

  const first = await startWorker();
  const recovery = await startRecovery(temporal, { cluster });
  await until(() => ops.got.length === 1);
  await first.kill();
  await startWorker();
  await until(() => ops.got.length === 2);
  await abort(recovery);
  await until(() => ops.got.length === 3);
  const [cut, again, end] = ops.got.map(({ body }) => body);
  assert.equal(again?.['id'], cut?.['id'], 'a receiver can recognize the duplicate');
  assert.deepEqual([again?.['event'], end?.['event']], ['approval-needed', 'ended']);
});
