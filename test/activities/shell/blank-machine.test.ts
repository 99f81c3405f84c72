import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { Readable } from 'node:stream';
import { test, type TestContext } from 'node:test';
import type { Command } from '../../../activities/cluster/etcd/run-script.ts';
import { runOnMachine } from '../../../activities/cluster/new-machine/access.ts';
import { defaultSettings } from '../../../activities/simulator/observations/new-machine.ts';
import { tarOf } from '../../support/backups/backups.ts';
import { fakeNode } from '../support/fakes/node.ts';
import { fakeCommand } from '../support/refused-script.ts';

const KEY = 'etc/kubernetes/pki/ca.key';
const DATA = 'var/lib/etcd/member/snap/db';
const tar = await tarOf({ [KEY]: Buffer.from('key'), 'etc/audit.yaml': Buffer.from('new') });

function blankNode(t: TestContext) {
  const node = fakeNode(t, 'master-1', { platformName: 'kubeadm' });
  for (const directory of ['etc', 'var/lib']) node.remove(directory);
  node.write('etc/ssh/ssh_host_ed25519_key.pub', 'host');
  node.write('etc/audit.yaml', 'old');
  const machine = {
    name: 'master-1',
    id: hash('sha256', 'host'),
    address: '',
    entry: { address: '' },
    directories: defaultSettings('').directories,
  };
  const run = (command: Command, options = {}) =>
    runOnMachine(
      { transport: node.transport, signal: t.signal },
      { machine, runId: 'r1', scripts: {} },
      command,
      options,
    );
  const install = (bytes = tar) =>
    run(['install-files.sh', 'run', hash('sha256', tar)], { upload: () => Readable.from([bytes]) });
  return { node, run, install };
}

test('a rollback removes the keys, restores what was overwritten, and blocks a late attempt', async (t) => {
  const { node, run, install } = blankNode(t);
  await assert.rejects(install(tar.subarray(0, 1024)), /arrive intact/);
  await install();
  await install();
  assert.deepEqual([node.read(KEY), node.read('etc/audit.yaml')], ['key', 'new']);
  await run(['install-files.sh', 'rollback']);
  await assert.rejects(install(), /aborted/);
  assert.deepEqual([node.has(KEY), node.read('etc/audit.yaml')], [false, 'old']);
});

for (const file of [DATA, 'etc/kubernetes/kubelet.conf', 'etc/kubernetes/pki/etcd/ca.crt'])
  test(`a machine with ${file} is neither changed nor cleaned`, async (t) => {
    const { node, run, install } = blankNode(t);
    node.write(file, 'theirs');
    await assert.rejects(install(), /no longer blank/);
    await assert.rejects(run(['restore-data.sh', 'run', 'sum', 'image', 'url', 1]), /no longer blank/);
    await run(['reset-join.sh', 'stop', 'any']);
    await run(['restore-data.sh', 'rollback']);
    assert.deepEqual([node.has(KEY), node.read(file)], [false, 'theirs']);
  });

test('another machine at the same address gets nothing', async (t) => {
  const { node, install } = blankNode(t);
  node.write('etc/ssh/ssh_host_ed25519_key.pub', 'other');
  await assert.rejects(install(), /not the one in the plan/);
  assert.equal(node.has(KEY), false);
});

test('a failed join is neither repeated nor stripped of its keys, and only its own reset deletes its data', async (t) => {
  const { node, run, install } = blankNode(t);
  const join = () => run(['join-master.sh', 'join'], { input: '{"join.json": {}}' });
  fakeCommand(node, 'kubeadm', 'echo error: timed out; exit 1');
  fakeCommand(node, 'crictl', `echo '{"items": []}'`);
  await install();
  await assert.rejects(join(), /kubeadm join failed .*timed out/);
  node.write(DATA, 'a voter');
  await assert.rejects(join(), /rolled back first/);
  await assert.rejects(run(['install-files.sh', 'rollback']), /has not been rolled back/);
  await run(['reset-join.sh', 'stop', 'an-earlier-attempt']);
  assert.ok(node.has(DATA));
  await run(['reset-join.sh', 'stop', (await run(['join-master.sh', 'status']))['attempt']!]);
  assert.deepEqual([node.has(DATA), node.has(KEY)], [false, true]);
});
