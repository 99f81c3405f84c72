import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { Connection } from '@temporalio/client';
import { isHeld } from '../../../lib/locks.ts';
import { devServerLockName } from '../../../worker/local-server/dev-lock.ts';
import { isAlive, serverPidsMatching, until } from '../support/processes.ts';
import { launch, spawnWorker, type WorkerProcess } from '../support/worker-process.ts';

describe('The dev server and its worker', () => {
  const entry = new URL('dev-child.ts', import.meta.url).pathname;
  let directory: string;
  let dbFile: string;
  const start = (): Promise<WorkerProcess> => spawnWorker({ entry, args: [dbFile] });

  before(async () => {
    directory = await mkdtemp(join(tmpdir(), 'cpr-dev-'));
    dbFile = join(directory, 'dev.db');
  });
  after(() => rm(directory, { recursive: true, force: true }));

  it('print their addresses, refuse a second instance on the same database, and exit together', async () => {
    const dev = await start();
    await dev.untilLogged(({ msg }) => msg?.startsWith('Inventory') ?? false);
    const output = dev.lines.map(({ msg }) => msg).join('\n');
    assert.match(output, /^Temporal {3}127\.0\.0\.1:\d+\nWeb UI {5}http:\/\/127\.0\.0\.1:\d+$/m);
    assert.match(output, /clusters\.yaml \(lab\)/);
    const refused = new RegExp(`already running with ${dbFile} \\(process ${dev.pid}\\)`);
    await assert.rejects(start(), refused);
    assert.equal(await dev.stop(), 0);
    assert.deepEqual(serverPidsMatching(dbFile), []);
  });

  it('do not send their loopback connections through a proxy', async () => {
    let requests = 0;
    await using proxy = createServer((socket) => {
      requests++;
      socket.destroy();
    }).listen(0, '127.0.0.1');
    await once(proxy, 'listening');
    const url = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
    const env = { https_proxy: url, http_proxy: url, no_proxy: 'localhost' };
    const dev = await spawnWorker({ entry, args: [dbFile], env });
    assert.deepEqual([await dev.stop(), requests], [0, 0]);
  });

  it('can be distinguished from another server at the same address, and keep reports for months', async () => {
    const dev = await start();
    await dev.untilLogged(({ msg }) => msg?.startsWith('Inventory') ?? false);
    const [, address = ''] = /^Temporal +(\S+)$/m.exec(dev.lines.map(({ msg }) => msg).join('\n')) ?? [];
    assert.ok(await isHeld(devServerLockName(address.replace('127.0.0.1', 'localhost'))));
    const connection = await Connection.connect({ address });
    const { config } = await connection.workflowService.describeNamespace({ namespace: 'default' });
    await connection.close();
    assert.equal(Number(config?.workflowExecutionRetentionTtl?.seconds), 90 * 86_400);
    await dev.stop();
    assert.ok(!(await isHeld(devServerLockName(address))));
  });

  it('exit together with an error when the server dies', async () => {
    const dev = launch({ entry, args: [dbFile] });
    await dev.untilLogged(({ msg }) => msg?.startsWith('Inventory') ?? false);
    for (const pid of serverPidsMatching(dbFile)) process.kill(pid, 'SIGKILL');
    await assert.rejects(
      dev.untilLogged(() => false),
      /The Temporal server was killed by SIGKILL; its log is/,
    );
  });

  it('leave no process behind when they are killed with SIGKILL', async () => {
    const dev = await start();
    await dev.kill();
    await until(() => serverPidsMatching(dbFile).length === 0);
    assert.ok(!isAlive(dev.pid));
  });
});
