import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { fakeApi } from '../../activities/support/fakes/api.ts';
import { ownToken } from '../../activities/support/own-tokens.ts';
import { startTestTemporal } from '../support/temporal.ts';
import { spawnWorker } from '../support/worker-process.ts';

test('a worker renews the token in its kubeconfig as soon as it serves', { timeout: 120_000 }, async (t) => {
  const temporal = await startTestTemporal();
  t.after(() => temporal.close());
  const directory = mkdtempSync(join(tmpdir(), 'cpr-own-token-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const tokens = [ownToken({ old: 11 }), ownToken()];
  const [, fresh = ''] = tokens;
  const status = { token: fresh, allowed: true };
  const { kubeconfig } = await fakeApi(t, () => ({ status: 201, body: { status } }), { tokens });
  const cluster = { api: { kubeconfig }, masters: { 'master-0': { address: '127.0.0.1' } } };
  const config = join(directory, 'clusters.yaml');
  writeFileSync(config, JSON.stringify({ clusters: { prod: cluster } }));

  const env = { TEMPORAL_ADDRESS: temporal.server.address };
  const worker = await spawnWorker({ args: ['--config', config], env });
  t.after(() => worker.kill());
  await worker.untilLogged(({ msg }) => msg === 'service account token renewed');
  assert.ok(readFileSync(kubeconfig, 'utf8').includes(fresh));
  assert.doesNotMatch(JSON.stringify(worker.lines), /eyJ/);
  assert.equal(
    await worker.stop(),
    0,
    'the worker exits immediately, although the next renewal is hours away',
  );
});
