import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import {
  createControlSockets,
  type SshDestination,
} from '../../../../activities/connections/node/control-sockets.ts';

function parentDirectory(t: TestContext): string {
  const parent = mkdtempSync(join(tmpdir(), 'x-'));
  t.after(() => rmSync(parent, { recursive: true }));
  return parent;
}

/** Puts a fake ssh that records its arguments first on the PATH. */
function recordSsh(t: TestContext): () => string[] {
  const directory = mkdtempSync(join(tmpdir(), 'x-'));
  const { PATH } = process.env;
  t.after(() => {
    process.env['PATH'] = PATH;
    rmSync(directory, { recursive: true });
  });
  writeFileSync(join(directory, 'ssh'), `#!/bin/sh\necho "$*" >>'${directory}/calls'\n`, { mode: 0o755 });
  process.env['PATH'] = `${directory}:${PATH}`;
  return () => readFileSync(join(directory, 'calls'), 'utf8').trim().split('\n');
}

const master1: SshDestination = {
  cluster: 'prod-eu-1',
  node: 'master-1',
  address: '10.0.0.12',
  user: 'core',
};
const master2: SshDestination = { ...master1, node: 'master-2', address: '10.0.0.13' };

describe('SSH control sockets', () => {
  it('are in a private directory whose path is short enough for a socket', (t) => {
    const sockets = createControlSockets([parentDirectory(t)]);
    const path = sockets.pathFor(master1);
    assert.equal(statSync(dirname(path)).mode & 0o777, 0o700);
    assert.ok(path.length + 17 <= 107);
    sockets.remove();
  });

  it('are shared only for the same cluster, node, address, user and config', (t) => {
    const sockets = createControlSockets([parentDirectory(t)]);
    const others = [
      master2,
      { ...master1, cluster: 'prod-eu-2' },
      { ...master1, address: '10.0.0.99' },
      { ...master1, user: 'root' },
      { ...master1, config: '/etc/cpr/other' },
    ];
    const paths = [master1, ...others].map((destination) => sockets.pathFor(destination));
    assert.equal(new Set(paths).size, paths.length);
    assert.equal(sockets.pathFor({ ...master1 }), paths[0]);
    sockets.remove();
  });

  it('are not reused after a call hangs', (t) => {
    const sockets = createControlSockets([parentDirectory(t)]);
    const [before, other] = [sockets.pathFor(master1), sockets.pathFor(master2)];
    sockets.discard(master1);
    assert.notEqual(sockets.pathFor(master1), before);
    assert.equal(sockets.pathFor(master2), other);
    sockets.remove();
  });

  it('remove the leftovers of a killed process, and nothing else', (t) => {
    const parent = parentDirectory(t);
    const dead = spawnSync('true').pid;
    for (const name of [`cpr-ssh-${dead}-abcdef`, `cpr-ssh-${process.pid}-abcdef`, 'cpr-ssh-other', 'x']) {
      mkdirSync(join(parent, name));
    }
    const sockets = createControlSockets([parent]);
    sockets.remove();
    assert.deepEqual(
      readdirSync(parent).sort(),
      ['cpr-ssh-other', `cpr-ssh-${process.pid}-abcdef`, 'x'].sort(),
    );
  });

  it('close only their own connections and those of a killed process', (t) => {
    const parent = parentDirectory(t);
    const dead = join(parent, `cpr-ssh-${spawnSync('true').pid}-abcdef`);
    mkdirSync(dead);
    writeFileSync(join(dead, `0-${'a'.repeat(24)}`), '');
    writeFileSync(join(dead, 'other'), '');
    const sshCalls = recordSsh(t);
    const sockets = createControlSockets([parent]);
    const own = sockets.pathFor(master1);
    writeFileSync(own, '');
    sockets.remove();
    assert.deepEqual(
      sshCalls(),
      [join(dead, `0-${'a'.repeat(24)}`), own].map((path) => `-F none -O exit -o ControlPath=${path} -- any`),
    );
    assert.deepEqual(readdirSync(parent), []);
  });

  it('suggest a fix when every path is too long', (t) => {
    const parent = join(parentDirectory(t), 'long'.repeat(20));
    mkdirSync(parent);
    assert.throws(() => createControlSockets([parent]), /set XDG_RUNTIME_DIR/);
  });

  it('use a single exit listener for cleanup', (t) => {
    const parent = parentDirectory(t);
    const before = process.listenerCount('exit');
    const all = Array.from({ length: 12 }, () => createControlSockets([parent]));
    assert.ok(process.listenerCount('exit') <= before + 1);
    for (const sockets of all) sockets.remove();
    assert.deepEqual(readdirSync(parent), []);
  });
});
