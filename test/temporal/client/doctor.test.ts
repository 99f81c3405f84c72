import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { runCommandLine } from '../../../client/command-line.ts';
import { openGateway } from '../../../client/temporal/gateway.ts';
import type { Check } from '../../../domain/check.ts';
import { freePorts } from '../../../worker/local-server/ports.ts';
import { type CommandResult, fakeConsole } from '../../client/support/console.ts';
import { startTestTemporal, type TestTemporal } from '../support/temporal.ts';
import { spawnWorker, type WorkerProcess } from '../support/worker-process.ts';

describe('cpr doctor with a real worker', { timeout: 300_000 }, () => {
  const directory = mkdtempSync(join(tmpdir(), 'cpr-doctor-'));
  const config = join(directory, 'clusters.yaml');
  let temporal: TestTemporal;
  let worker: WorkerProcess;
  let env: NodeJS.ProcessEnv;

  before(async () => {
    temporal = await startTestTemporal();
    const [port] = await freePorts(1);
    writeFileSync(join(directory, 'ssh_config'), `Host *\n  Port ${port}\n`);
    writeFileSync(join(directory, 'webhook'), '');
    writeFileSync(join(directory, 'blocked'), '');
    const dead = {
      api: { kubeconfig: './none' },
      ssh: { config: './ssh_config' },
      masters: { 'master-0': { address: '127.0.0.1' } },
    };
    const [a, b] = ['./a.db', './b.db'].map((simulated) => ({ simulated, approvals: 'open' }));
    const taskQueue = 'site';
    const clusters = { dead: { ...dead, taskQueue }, 'simulated-a': { ...a, taskQueue }, 'simulated-b': b };
    writeFileSync(
      config,
      JSON.stringify({
        reports: { directory: './blocked/reports' },
        notify: { oncall: { slack: './webhook' } },
        clusters,
      }),
    );
    env = { TEMPORAL_ADDRESS: temporal.server.address, TEMPORAL_CONFIG_FILE: join(directory, 'no.toml') };
    worker = await spawnWorker({
      args: ['--config', config, '--cluster', 'simulated-a', '--cluster', 'dead'],
      env,
    });
  });
  after(async () => {
    await worker.kill();
    await temporal.close();
    rmSync(directory, { recursive: true });
  });

  async function cpr(...words: string[]): Promise<CommandResult> {
    const terminal = fakeConsole({ env: { ...env, CPR_CONFIG: config }, io: { now: Date.now } });
    const code = await runCommandLine(words, terminal.io);
    return { code, out: terminal.out(), err: terminal.err() };
  }

  it('reports from any machine what the worker of each cluster is missing', async () => {
    const { code, out, err } = await cpr('doctor', '-o', 'json');
    assert.equal(code, 3, err);
    const { ready, checks } = JSON.parse(out) as { ready: boolean; checks: (Check & { cluster?: string })[] };
    assert.equal(ready, false);
    const states = Object.fromEntries(
      checks.map(({ cluster = '', name, state }) => [`${cluster}:${name}`, state]),
    );
    assert.deepEqual(states, {
      ':inventory': 'good',
      ':server': 'good',
      ':version': 'good',
      ':tls': 'good',
      ':retention': 'warning',
      ':updates': 'good',
      ':searchAttributes': 'good',
      ':workers': 'good',
      ':polls': 'good',
      ':checkRate': 'good',
      'dead:worker': 'good',
      'dead:node/master-0': 'wrong',
      'dead:api': 'wrong',
      'dead:snapshots': 'warning',
      'dead:approvers': 'warning',
      'dead:notifier/oncall': 'wrong',
      'dead:reports': 'wrong',
      'dead:schedule': 'warning',
      'simulated-a:worker': 'good',
      'simulated-a:simulated': 'good',
      'simulated-a:approvers': 'good',
      'simulated-a:notifier/oncall': 'wrong',
      'simulated-a:reports': 'wrong',
      'simulated-a:schedule': 'warning',
      'simulated-b:worker': 'wrong',
      'simulated-b:schedule': 'warning',
    });
    for (const { name, state, remedy } of checks) assert.equal(remedy === undefined, state === 'good', name);
    const workers = checks.find(({ name }) => name === 'workers');
    assert.match(
      workers?.sentence ?? '',
      new RegExp(`/${worker.pid} \\(\\d+\\.\\d+\\.\\d+\\+[0-9a-f]{8}\\)$`),
    );
  });

  it('gets the same checks in a batch, but none for a cluster of another queue', async (t) => {
    const gateway = await openGateway({ env });
    t.after(() => gateway.close());
    const ask = (cluster: string, ...others: string[]) =>
      gateway.doctor.checkAccess(cluster, { others, timeoutMs: 60_000 });
    const batched = (await ask('dead', 'simulated-a')).flatMap(({ cluster, ...check }) =>
      cluster === 'simulated-a' ? check : [],
    );
    assert.deepEqual(batched, await ask('simulated-a'));
    await assert.rejects(ask('simulated-a', 'simulated-b'), /targets simulated-b/);
  });

  it('warns that a payload codec has no effect, also with -o json', async (t) => {
    env['TEMPORAL_CODEC_ENDPOINT'] = 'http://codec.test';
    t.after(() => delete env['TEMPORAL_CODEC_ENDPOINT']);
    assert.match((await cpr('runs', '-o', 'json')).err, /^Warning: .* codec has no effect[^]*unencrypted/);
    assert.match((await cpr('doctor', 'simulated-a')).out, /! Profile: codec has no effect/);
  });

  it('reports ready once every problem is fixed', async () => {
    writeFileSync(join(directory, 'webhook'), 'https://hooks.test/secret-of-oncall\n');
    rmSync(join(directory, 'blocked'));
    assert.equal((await cpr('schedule', 'set', 'simulated-a', '--every', '1h')).code, 0);
    const { code, out, err } = await cpr('doctor', 'simulated-a');
    assert.equal(code, 0, out + err);
    assert.match(
      out,
      /✓ Notifiers: oncall\n {2}✓ Reports: stored in .*\n(?: {4}.*\n)? {2}✓ Health check every 1 h/,
    );
    assert.match(out, /^Ready, with 1 warning\./m);
    assert.doesNotMatch(out, /secret-of-oncall/);
  });
});
