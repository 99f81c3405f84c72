import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { freePorts } from '../../../worker/local-server/ports.ts';
import { startTestTemporal, type TestTemporal } from '../support/temporal.ts';
import { launch, spawnWorker } from '../support/worker-process.ts';

describe('npm run worker', () => {
  let temporal: TestTemporal;
  let directory: string;
  let config: string;
  let env: NodeJS.ProcessEnv;

  before(async () => {
    temporal = await startTestTemporal();
    directory = await mkdtemp(join(tmpdir(), 'cpr-main-'));
    config = join(directory, 'clusters.yaml');
    const cluster = '{ api: { kubeconfig: ./k }, masters: { master-0: { address: 192.0.2.1 } } }';
    await writeFile(config, `clusters:\n  east: ${cluster}\n  west: ${cluster}\n`);
    env = { TEMPORAL_ADDRESS: temporal.server.address, TEMPORAL_CONFIG_FILE: join(directory, 'no.toml') };
  });
  after(async () => {
    await temporal.close();
    await rm(directory, { recursive: true, force: true });
  });

  /** Runs a worker that is expected to fail at startup, and returns its exit code and log. */
  async function failed(args: string[], over: NodeJS.ProcessEnv = {}) {
    const worker = launch({ args, env: { ...env, ...over } });
    const code = await worker.ended;
    return { code, log: worker.lines.map(({ msg }) => msg).join('\n') };
  }

  it('serves the runbooks and every cluster, warns about unreadable files, exports metrics, and exits on SIGTERM', async () => {
    const [port] = await freePorts(1);
    const worker = await spawnWorker({ args: ['--config', config, '--metrics', `127.0.0.1:${port}`], env });
    const ready = await worker.untilLogged(({ msg }) => msg === 'worker ready');
    assert.deepEqual(ready['queues'], ['runbooks', 'cluster/east', 'cluster/west']);
    assert.equal(ready['inventory'], config);
    const warned = worker.lines.filter(({ level }) => level === 'warn').map(({ msg }) => msg);
    assert.equal(
      warned[0],
      `${config}: clusters.east.api.kubeconfig: ${directory}/k does not exist or cannot be read`,
    );
    assert.match(await (await fetch(`http://127.0.0.1:${port}/metrics`)).text(), /temporal_/);
    assert.equal(await worker.stop(), 0);
  });

  it('serves only the named cluster, and refuses a name that is not in the inventory', async () => {
    const worker = await spawnWorker({ args: ['--config', config, '--cluster', 'west'], env });
    const ready = await worker.untilLogged(({ msg }) => msg === 'worker ready');
    assert.deepEqual(ready['queues'], ['runbooks', 'cluster/west']);
    assert.equal(await worker.stop(), 0);
    const { code, log } = await failed(['--config', config, '--cluster', 'wset']);
    assert.deepEqual(
      [code, log.split('\n').at(-1)],
      [2, `${config} has no cluster named wset. Known clusters: east, west.`],
    );
  });

  it('exits with 1 and logs the address when Temporal is unreachable', async () => {
    const [port] = await freePorts(1);
    const { code, log } = await failed(['--config', config], { TEMPORAL_ADDRESS: `127.0.0.1:${port}` });
    assert.equal(code, 1);
    assert.match(
      log,
      new RegExp(
        `Temporal is unreachable \\(127\\.0\\.0\\.1:${port}, namespace default, no profile\\): connection refused`,
      ),
    );
  });

  it('exits with 2 when the namespace does not exist', async () => {
    const { code, log } = await failed(['--config', config], { TEMPORAL_NAMESPACE: 'nowhere' });
    assert.equal(code, 2);
    assert.match(log, /The Temporal namespace does not exist \(.*namespace nowhere/);
  });

  it('exits with 2 when the profile does not exist', async () => {
    const toml = join(directory, 'night.toml');
    await writeFile(toml, '[profile.night]\naddress = "127.0.0.1:1"\n');
    const { code, log } = await failed(['--config', config, '--profile', 'nihgt'], {
      TEMPORAL_CONFIG_FILE: toml,
    });
    assert.equal(code, 2);
    assert.match(log, /The Temporal profile nihgt cannot be used: .*has no such profile, only night/);
  });

  it('exits with 2 when the inventory is invalid, and logs one line per problem', async () => {
    const wrong = join(directory, 'wrong.yaml');
    await writeFile(
      wrong,
      'clusters:\n  a: { api: { kubeconfig: k }, masters: { m: { address: foo }, n: { address: bar } } }\n',
    );
    const { code, log } = await failed(['--config', wrong]);
    assert.equal(code, 2);
    assert.deepEqual(log.split('\n').length, 2);
    assert.match(log, /wrong\.yaml:2: clusters\.a\.masters\.m\.address: expected an IP address, got 'foo'/);
  });

  it('exits with 1 when the metrics port is in use', async () => {
    await using squatter = createServer().listen(0, '127.0.0.1');
    await once(squatter, 'listening');
    const metrics = `127.0.0.1:${(squatter.address() as AddressInfo).port}`;
    const { code, log } = await failed(['--config', config, '--metrics', metrics]);
    assert.deepEqual([code, log], [1, `Cannot serve metrics on ${metrics}: the port is already in use.`]);
  });

  it('exits with 2 on an unknown option', async () => {
    assert.equal((await failed(['--confg', config])).code, 2);
  });
});
