import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { runCommandLine } from '../../../client/command-line.ts';
import { connectToTemporal } from '../../../worker/temporal/connect.ts';
import { type CommandResult, fakeConsole } from '../../client/support/console.ts';
import { typeCommand } from '../support/approvals/command-line.ts';
import { startTestTemporal, type TestTemporal } from '../support/temporal.ts';

describe('the Temporal server in use', { timeout: 300_000 }, () => {
  const directory = mkdtempSync(join(tmpdir(), 'cpr-where-'));
  const file = (name: string) => join(directory, name);
  let temporal: TestTemporal;
  let env: NodeJS.ProcessEnv;

  before(async () => {
    temporal = await startTestTemporal();
    const { address } = temporal.server;
    const profiles = [
      ['site', address],
      ['other', '127.0.0.1:1'],
    ].map(([name, at]) => `[profile.${name}]\naddress = "${at}"\n`);
    writeFileSync(file('temporal.toml'), profiles.join(''));
    env = { TEMPORAL_CONFIG_FILE: file('temporal.toml'), CPR_CONFIG: file('clusters.yaml') };
    writeInventory({ profile: 'site', webUi: 'https://temporal.site/' });
  });
  after(async () => {
    await temporal.close();
    rmSync(directory, { recursive: true });
  });

  function writeInventory(output: object): void {
    const clusters = { 'simulated-a': { simulated: './practice.db' } };
    writeFileSync(file('clusters.yaml'), JSON.stringify({ temporal: output, clusters }));
  }

  async function cpr(line: string, more: NodeJS.ProcessEnv = {}): Promise<CommandResult> {
    const terminal = fakeConsole({ env: { ...env, ...more } });
    const code = await runCommandLine(line.split(' '), terminal.io);
    return { code, out: terminal.out(), err: terminal.err() };
  }

  it('comes from the inventory, for both commands and the worker', async () => {
    const { code, out, err } = await cpr('status simulated-a');
    assert.equal(code, 0);
    assert.match(out, /^simulated-a: unknown \(no health check found\)/);
    assert.ok(err.includes(`namespace default at ${temporal.server.address}`), err);
    const { connection, address } = await connectToTemporal({
      env,
      inventory: { temporal: { profile: 'site' } },
    });
    await connection.close();
    assert.equal(address, temporal.server.address);
  });

  it('can be overridden for one command or for a shell', async () => {
    assert.match((await cpr('--profile other status')).err, /at 127\.0\.0\.1:1\.[^]*profile other$/m);
    const { err } = await cpr('status', { TEMPORAL_PROFILE: 'other' });
    assert.match(err, /127\.0\.0\.1:1, profile other from TEMPORAL_PROFILE/);
    assert.equal((await cpr('--profile site status', { TEMPORAL_PROFILE: 'other' })).code, 0);
  });

  it('is shown when nothing is found', async () => {
    const { out, err } = await cpr('status');
    assert.match(out, /no health check found/);
    assert.ok(err.includes(`Nothing found in namespace default at ${temporal.server.address}`), err);
    for (const command of ['approve', 'report', 'watch'])
      assert.ok((await cpr(`${command} simulated-a`)).err.includes(temporal.server.address), command);
  });

  it('is never guessed when the inventory names a missing profile', async () => {
    writeInventory({ profile: 'stie' });
    const { code, err } = await cpr('status');
    writeInventory({ profile: 'site' });
    assert.equal(code, 2);
    assert.match(err, /Cannot use the Temporal profile stie: .*has no such profile, only site,\s+other/);
  });

  it('is required: a worker exits if its profile is missing', async () => {
    const cli = join(import.meta.dirname, '../../../client/main.ts');
    const args = [cli, '--profile', 'typo', 'worker'];
    const worker = spawn(process.execPath, args, { env: { ...process.env, ...env }, stdio: 'ignore' });
    assert.deepEqual(await once(worker, 'exit'), [2, null]);
  });

  const commands = [
    'status',
    'doctor',
    'status lab',
    'diagnose lab',
    'recover lab',
    'clean lab',
    'watch lab',
    'report lab',
    'gather lab',
    'approve lab',
    'reject lab --reason x',
    'withdraw lab --reason x',
    'resolve lab retry --reason x',
    'abort lab --reason x',
    'pause lab --reason x',
    'resume lab --reason x',
    'schedule set lab',
    'schedule show lab',
    'schedule pause lab',
    'schedule trigger lab',
    'schedule delete lab',
  ];
  for (const command of commands) {
    it(`lacks the namespace, and cpr explains how to create it: cpr ${command}`, async () => {
      const { code, out, err } = await typeCommand(command, {
        TEMPORAL_ADDRESS: temporal.server.address,
        TEMPORAL_NAMESPACE: 'nowhere',
      });
      assert.notEqual(code, 0);
      const output = `${out}${err}`.replace(/\s+/g, ' ');
      assert.match(output, /has no namespace nowhere/);
      assert.match(output, /temporal operator namespace create -n nowhere --retention 90d/);
    });
  }
});
