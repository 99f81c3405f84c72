import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { after, before, describe, it } from 'node:test';
import { Client, Connection } from '@temporalio/client';
import { searchAttributeNames } from '../../../domain/search-attributes.ts';
import { silentProgress } from '../../../lib/progress.ts';
import { resolveTemporalBinary } from '../../../worker/local-server/binary.ts';
import { startTemporalServer } from '../../../worker/local-server/server.ts';
import { isAlive, serverPidsMatching, until } from '../support/processes.ts';

describe('The Temporal dev server', () => {
  let directory: string;
  let binary: string;
  const dbFile = (name: string) => join(directory, `${name}.db`);

  before(async () => {
    directory = await mkdtemp(join(tmpdir(), 'cpr-server-'));
    binary = await resolveTemporalBinary({ progress: silentProgress() });
  });
  after(() => rm(directory, { recursive: true, force: true }));

  it('has our search attributes and the Web UI, keeps its runs across a restart, and exits when stopped', async () => {
    for (let start = 1; start <= 2; start++) {
      const server = await startTemporalServer({ binary, dbFile: dbFile('kept'), durable: true });
      const connection = await Connection.connect({ address: server.address });
      const { customAttributes } = await connection.operatorService.listSearchAttributes({
        namespace: 'default',
      });
      assert.deepEqual(
        searchAttributeNames.filter((name) => customAttributes[name] === undefined),
        [],
      );
      assert.match(await (await fetch(server.uiUrl)).text(), /<html/i);
      await connection.close();
      await server.stop();
      await server.stop();
      assert.equal(await server.ended, 'exited with code 0');
      assert.ok(!isAlive(server.pid));
    }
    assert.ok(existsSync(dbFile('kept')));
  });

  it('keeps schedules even in the database of an older server, which lacks a newer table', async () => {
    const options = { binary, dbFile: dbFile('older'), durable: true };
    await (await startTemporalServer(options)).stop();
    const database = new DatabaseSync(options.dbFile);
    database.exec('DROP TABLE IF EXISTS current_chasm_executions');
    database.close();
    const server = await startTemporalServer(options);
    const connection = await Connection.connect({ address: server.address });
    const { schedule } = new Client({ connection });
    const action = { type: 'startWorkflow', workflowType: 'any', taskQueue: 'any' } as const;
    const handle = await schedule.create({ scheduleId: 'kept', spec: {}, action });
    assert.equal((await handle.describe()).scheduleId, 'kept');
    await handle.delete();
    await connection.close();
    await server.stop();
  });

  it('leaves no process behind when its parent process is killed with SIGKILL', async () => {
    const module = new URL('../../../worker/local-server/server.ts', import.meta.url).href;
    const script = `const { startTemporalServer } = await import(${JSON.stringify(module)});
      const server = await startTemporalServer(${JSON.stringify({ binary, dbFile: dbFile('orphan'), durable: true })});
      console.log(server.pid);
      setInterval(() => {}, 1000);`;
    const starter = spawn(process.execPath, ['--input-type=module', '-e', script], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    const [line] = (await once(starter.stdout, 'data')) as [Buffer];
    const pid = Number(line.toString());
    assert.ok(isAlive(pid), 'the server runs while its parent process does');
    starter.kill('SIGKILL');
    await once(starter, 'exit');
    await until(() => !isAlive(pid) && serverPidsMatching(dbFile('orphan')).length === 0);
  });

  it('stops when aborted during startup', async () => {
    const stopping = new AbortController();
    const starting = startTemporalServer({
      binary,
      dbFile: dbFile('cut'),
      durable: true,
      signal: stopping.signal,
    });
    setTimeout(() => stopping.abort(new Error('Ctrl-C')), 100);
    await assert.rejects(starting, /Ctrl-C/);
    await until(() => serverPidsMatching(dbFile('cut')).length === 0);
  });

  it('names the port that is in use', async () => {
    await using squatter = createServer().listen(0, '127.0.0.1');
    await once(squatter, 'listening');
    const { port } = squatter.address() as AddressInfo;
    const ports = { grpc: port, ui: port };
    await assert.rejects(
      startTemporalServer({ binary, dbFile: dbFile('taken'), durable: true, ports }),
      new RegExp(`Port ${port} on 127\\.0\\.0\\.1, needed for the Temporal server, is in use`),
    );
  });

  it('is restarted on other ports after a port conflict, even if a long stack trace hides the error', async () => {
    const starts = join(directory, 'starts');
    const command = await fakeTemporalCommand(
      directory,
      `echo start >>${starts}`,
      `[ "$(wc -l <${starts})" -gt 1 ] && exec ${binary} "$@"`,
      'echo "listen tcp 127.0.0.1:45137: bind: address already in use"',
      'seq 200',
      'exit 2',
    );
    const server = await startTemporalServer({ binary: command, dbFile: dbFile('late'), durable: false });
    await server.stop();
    assert.equal((await readFile(starts, 'utf8')).trim(), 'start\nstart');
  });

  it('is not restarted after any other failure, and the first line of its log is shown', async () => {
    const starts = join(directory, 'deaths');
    const command = await fakeTemporalCommand(
      directory,
      `echo start >>${starts}`,
      'echo "panic: out of memory"; seq 200; exit 2',
    );
    await assert.rejects(
      startTemporalServer({ binary: command, dbFile: dbFile('dead'), durable: false }),
      /exited with code 2 .*\n +panic: out of memory\n +…\n +196\n/s,
    );
    assert.equal((await readFile(starts, 'utf8')).trim(), 'start');
  });

  it('shows the end of the log when the server cannot start', async () => {
    await assert.rejects(
      startTemporalServer({ binary, dbFile: directory, durable: true }),
      /exited with code 1 before it was ready; its log .* ends with:\n.*unable to open database/s,
    );
  });
});

/** Creates a fake `temporal` command: a shell script with these lines. */
async function fakeTemporalCommand(directory: string, ...lines: string[]): Promise<string> {
  const path = join(await mkdtemp(join(directory, 'command-')), 'temporal');
  await writeFile(path, ['#!/bin/sh', ...lines, ''].join('\n'), { mode: 0o755 });
  return path;
}
