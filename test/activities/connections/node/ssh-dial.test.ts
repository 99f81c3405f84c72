import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { describe, it, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { createBudget } from '../../../../activities/connections/api/budget.ts';
import { connectTo } from '../../../../activities/connections/api/cluster-api.ts';
import { DialedAgent } from '../../../../activities/connections/api/route.ts';
import { createControlSockets } from '../../../../activities/connections/node/control-sockets.ts';
import { createSshTransport } from '../../../../activities/connections/node/ssh-transport.ts';
import type { NodeTransport } from '../../../../activities/connections/node/transport.ts';
import { fails } from '../../support/failures.ts';
import { fakeApi } from '../../support/fakes/api.ts';
import { clusterWith } from '../../support/fakes/node.ts';

interface StubSsh {
  transport: NodeTransport;
  command: string;
  /** A path in the test directory, for files that the stub writes. */
  file: (name: string) => string;
}

/** A fake ssh that runs this shell code. */
function stubSsh(t: TestContext, shell: (file: StubSsh['file']) => string): StubSsh {
  const directory = mkdtempSync(join(tmpdir(), 'cpr-dial-'));
  const file = (name: string) => join(directory, name);
  const command = file('ssh');
  writeFileSync(command, `#!/bin/bash\necho $$ > '${file('pid')}'\n${shell(file)}\n`, { mode: 0o755 });
  const sockets = createControlSockets();
  t.after(() => {
    sockets.remove();
    rmSync(directory, { recursive: true });
  });
  return { transport: createSshTransport(clusterWith('master-1'), { ssh: command, sockets }), command, file };
}

const never = new AbortController().signal;

/** Imitates `ssh -W`: forwards both directions to a local port. */
const toPort = (server: string) =>
  `exec 3<>/dev/tcp/127.0.0.1/${new URL(server).port}\ncat <&3 &\ncat >&3\nexec 3>&-\nwait`;

describe('an SSH tunnel', { concurrency: 4 }, () => {
  it('uses the same ssh options as a script, and leaves no shared connection open', async (t) => {
    const { transport, file } = stubSsh(t, (at) => `printf '%s\\n' "$@" > '${at('arguments')}'; exec cat`);
    const stream = transport.dial!('master-1', 6443);
    stream.end('hello');
    assert.equal(await text(stream), 'hello', 'data passes through unchanged');
    const given = readFileSync(file('arguments'), 'utf8').trim().split('\n');
    for (const option of [
      'BatchMode=yes',
      'StrictHostKeyChecking=yes',
      'HostName=10.0.0.12',
      'ClearAllForwardings=yes',
      'ControlMaster=no',
    ])
      assert.ok(given.includes(option), option);
    assert.equal(given[given.indexOf('-W') + 1], '127.0.0.1:6443');
    assert.equal(given[given.indexOf('-F') + 1], '/etc/cpr/ssh_config');
    assert.equal(given.at(-1), 'master-1', 'there is no remote command');
  });

  it('reports the error from ssh', async (t) => {
    const { transport } = stubSsh(t, () => 'echo "Host key verification failed." >&2; exit 255');
    const stream = transport.dial!('master-1', 6443);
    const [error] = (await once(stream, 'error')) as [Error];
    assert.equal(error.message, 'master-1: Host key verification failed.');
  });

  it('reports the error from ssh, not the broken pipe of a later write', async (t) => {
    const { transport, file } = stubSsh(
      t,
      (at) =>
        `exec <&-; echo closed; until [ -e '${at('written')}' ]; do sleep 0.01; done; echo refused >&2; exit 255`,
    );
    const stream = transport.dial!('master-1', 6443);
    await once(stream, 'data');
    stream.write('hello', () => writeFileSync(file('written'), ''));
    const [error] = (await once(stream, 'error')) as [Error];
    assert.equal(error.message, 'master-1: refused');
  });

  it('causes no uncaught exception if it fails while no call uses it', async (t) => {
    const { transport } = stubSsh(t, () => 'echo refused >&2; exit 255');
    const socket = new DialedAgent(() => transport.dial!('master-1', 6443)).createConnection({});
    await until(() => socket.closed);
    assert.equal(socket.errored?.message, 'master-1: refused');
  });

  it('kills ssh and its child processes when closed', async (t) => {
    const { transport, file } = stubSsh(t, (at) => `sleep 1000 & echo $! > '${at('child')}'; wait`);
    const stream = transport.dial!('master-1', 6443);
    await until(() => existsSync(file('child')) && readFileSync(file('child'), 'utf8').endsWith('\n'));
    stream.destroy();
    await until(() => !isAlive(pidIn(file('pid'))) && !isAlive(pidIn(file('child'))));
  });

  it('exits when the worker is killed', async (t) => {
    const { command, file } = stubSsh(t, () => 'exec cat');
    const module = new URL('../../../../activities/connections/node/ssh-dial.ts', import.meta.url).pathname;
    const code = `import { dialBySsh } from '${module}'; dialBySsh(['${command}'], 'master-1'); setInterval(() => {}, 1000);`;
    const worker = spawn(process.execPath, ['--input-type=module', '-e', code], { stdio: 'ignore' });
    await until(() => existsSync(file('pid')) && readFileSync(file('pid'), 'utf8').endsWith('\n'));
    assert.ok(isAlive(pidIn(file('pid'))));
    worker.kill('SIGKILL');
    await until(() => !isAlive(pidIn(file('pid'))));
  });

  it('carries TLS to the API server on a master when the endpoint is unreachable', async (t) => {
    const master = await fakeApi(t, ({ path }) => ({ body: { path } }));
    let isDown = true;
    const endpoint = await fakeApi(t, () => (isDown ? 'cut' : { body: {} }));
    const { transport } = stubSsh(t, () => toPort(master.server));
    const cluster = clusterWith('master-1', endpoint.kubeconfig);
    const api = await connectTo(cluster, transport, { budget: createBudget(), signal: never });
    assert.deepEqual(await Promise.all(['/a', '/b'].map((path) => api.get(path))), [
      { path: '/a' },
      { path: '/b' },
    ]);
    assert.equal(api.detour()?.master, 'master-1');
    api.close();

    const soFar = endpoint.calls.length;
    const next = await connectTo(cluster, transport, { budget: createBudget(), signal: never });
    t.after(() => next.close());
    assert.deepEqual(await next.get('/c'), { path: '/c' });
    assert.equal(endpoint.calls.length, soFar, 'the next activity reuses the route');
    assert.match(next.detour()?.because ?? '', /hang up|ECONNRESET/, 'the reason is kept');

    isDown = false;
    using retried = await connectTo(cluster, transport, { retryEndpoint: true });
    await retried.get('/d');
    assert.equal(retried.detour(), undefined);
  });

  it('is not used when the transport cannot dial', async (t) => {
    const endpoint = await fakeApi(t, () => 'cut');
    const cluster = clusterWith('master-1', endpoint.kubeconfig);
    const api = await connectTo(cluster, {}, { budget: createBudget(), signal: never });
    t.after(() => api.close());
    await assert.rejects(api.get('/x'), fails('ApiUnreachable'));
  });
});

function pidIn(file: string): number {
  return Number(readFileSync(file, 'utf8'));
}

/** A zombie process counts as dead. */
function isAlive(pid: number): boolean {
  try {
    return !/^State:\s+Z/m.test(readFileSync(`/proc/${pid}/status`, 'utf8'));
  } catch {
    return false;
  }
}

async function until(holds: () => boolean): Promise<void> {
  const deadline = AbortSignal.timeout(60_000);
  while (!holds()) await sleep(20, undefined, { signal: deadline });
}
