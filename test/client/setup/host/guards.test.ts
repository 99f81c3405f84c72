import assert from 'node:assert/strict';
import { appendFile, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { initialFile, managedFile } from '../../../../client/setup/host/files.ts';
import { requireFreePorts, requireSystemProgram } from '../../../../client/setup/host/preflight.ts';
import { cpr } from '../../support/console.ts';
import { directoryFor } from './support.ts';

test('an edit to a managed file is shown before it is reverted', async (t) => {
  const path = join(directoryFor(t), 'script');
  const plan = () => managedFile({ path }, '#!/bin/sh\ntrue\n');
  await (await plan()).apply();
  assert.match(await readFile(path, 'utf8'), /^#!\/bin\/sh\n# Managed/);
  assert.equal((await plan()).change, 'already so');
  await appendFile(path, 'false\n');
  assert.deepEqual((await plan()).details, ['- false']);
});

test("the user's file is kept, even if it appears after the plan", async (t) => {
  const path = join(directoryFor(t), 'file');
  const [managed, initial] = [await managedFile({ path }, 'new'), await initialFile({ path }, 'new')];
  await writeFile(path, 'mine');
  await assert.rejects(managed.apply(), /will not be overwritten/);
  await initial.apply();
  assert.equal(await readFile(path, 'utf8'), 'mine');
});

const listener = { unit: 'a.service', pid: 7, address: '127.0.0.1:7233', setting: '--port' };
const socket = (address: string, pid = 70) =>
  `LISTEN 0      4096   ${address} 0.0.0.0:* users:(("java",pid=${pid},fd=3))\n`;

test('a port is taken if another process listens on an overlapping address', () => {
  for (const host of ['127.0.0.1', '0.0.0.0', '*', '[::]', '[::ffff:127.0.0.1]', '0.0.0.0%lo'])
    assert.throws(() => requireFreePorts([listener], socket(`${host}:7233`)), /java \(process 70\)/, host);
  for (const address of ['127.0.0.53%lo:7233', '[fe80::1]%eth0:7233', '127.0.0.1:17233'])
    requireFreePorts([listener], socket(address));
  requireFreePorts([listener], socket(listener.address, listener.pid));
});

test('two services cannot be given the same port', () => {
  const other = { ...listener, unit: 'b.service', address: '0.0.0.0:7233' };
  assert.throws(() => requireFreePorts([listener, other], ''), /b.service needs .* a.service uses/);
});

test('a package that the services cannot run is refused', async () => {
  await assert.rejects(requireSystemProgram('/home/anna/.nvm/bin/cpr'), /no access to \/home/);
  await assert.rejects(requireSystemProgram('/opt/my tools/cpr'), /a space/);
});

for (const option of [
  '--url http://cpr.example.com',
  '--url https://192.0.2.1',
  '--temporal-port 40000',
  '--temporal-port x',
  '--metrics 127.0.0.1:99999',
  '--config other.yaml',
])
  test(`cpr install ${option} is a usage error`, async () => {
    const { code, err } = await cpr(`install --dry-run ${option}`);
    assert.equal(code, 2);
    assert.ok(err.includes(option.split(' ')[0]!), err);
  });

test('the topic that a refusal names includes its commands for root', async () => {
  assert.match((await cpr('explain replace-a-manual-installation')).out, /systemctl disable[^]*schedule set/);
});
