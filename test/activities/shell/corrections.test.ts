import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { parse, stringify } from 'yaml';
import { observeNode } from '../../../activities/cluster/kubelet/observe-kubelet.ts';
import { fakeNode, type FakeNode } from '../support/fakes/node.ts';
import { assertRefused, fakeCommand, runOn } from '../support/refused-script.ts';

const flags = '/var/lib/kubelet/kubeadm-flags.env';
const etcd = '/etc/kubernetes/manifests/etcd.yaml';
const sample = readFileSync(join(import.meta.dirname, '../support/kubeadm/etcd.yaml'), 'utf8');
const hashed = (on: FakeNode, file: string) => `${file} ${hash('sha256', on.read(file))}`;
const restarts = (on: FakeNode) => on.calls().filter((call) => call === 'systemctl restart kubelet').length;

function master(t: TestContext): FakeNode {
  const on = fakeNode(t, 'master-1', { platformName: 'kubeadm' });
  on.remove('etc/kubernetes');
  on.remove('var/lib/kubelet/kubeconfig');
  on.write(flags, 'KUBELET_KUBEADM_ARGS="--v=2"\n');
  on.write(etcd, sample.replaceAll('master-2', 'master-1'));
  on.write('var/lib/etcd/member/wal/0.wal', '');
  return on;
}

function certify(on: FakeNode, name: string): void {
  const command = `req -x509 -newkey ed25519 -nodes -keyout key -subj /O=system:nodes/CN=system:node:${name}`;
  on.write(
    'var/lib/kubelet/pki/kubelet-client-current.pem',
    execFileSync('openssl', command.split(' '), { cwd: on.root, stdio: 'pipe' }),
  );
}

function renamedMaster(t: TestContext): FakeNode {
  const on = master(t);
  on.unit({ Environment: '' });
  on.write('proc/sys/kernel/hostname', 'ip-7\n');
  fakeCommand(on, 'ip', '[ "$5" != 10.78.0.13 ] || echo "2: eth0 inet $5/24"');
  certify(on, 'master-1');
  return on;
}

describe('a changed hostname', { concurrency: 4 }, () => {
  it('is overridden once, and a rollback restores the flags', async (t) => {
    const on = renamedMaster(t);
    const file = hashed(on, flags);
    for (const _ of [1, 2]) await runOn(on, `set-node-name run ${file}`);
    assert.deepEqual(
      [on.read(flags), restarts(on)],
      ['KUBELET_KUBEADM_ARGS="--hostname-override=master-1 --v=2"\n', 1],
    );
    for (const _ of [1, 2]) await runOn(on, `set-node-name rollback ${file}`);
    assert.deepEqual([hashed(on, flags), restarts(on)], [file, 2]);
  });

  it('is accepted by a diagnosis, but by no other runbook or repair', async (t) => {
    const on = renamedMaster(t);
    await observeNode(on.transport, 'master-1', { acceptsRenamed: true });
    await assert.rejects(observeNode(on.transport, 'master-1', {}), /is named 'ip-7'/);
    await assertRefused(on, 'start-units run kubelet start', /is named 'ip-7'/);
  });

  const otherMachines: Record<string, (on: FakeNode) => void> = {
    'a copy at another address': (on) => fakeCommand(on, 'ip', ''),
    'a machine with another certificate': (on) => certify(on, 'master-10'),
    'a machine with another etcd member': (on) => on.write(etcd, sample),
    'a kubelet with an explicit name': (on) =>
      on.write(flags, 'KUBELET_KUBEADM_ARGS="--hostname-override=ip-7"'),
  };
  for (const [name, change] of Object.entries(otherMachines))
    it(`is not assumed for ${name}`, async (t) => {
      const on = renamedMaster(t);
      change(on);
      await assertRefused(on, `set-node-name run ${hashed(on, flags)}`, /is named 'ip-7'/);
    });
});

it('adds only a read-only volume, with either indentation, and refuses other layouts', async (t) => {
  const path = '/etc/policy.yaml';
  const withManifest = (text: string) => {
    const on = master(t);
    on.write(path, '');
    on.write(etcd, text);
    return [on, `edit-settings run mount-file ${path} kubelet ${hashed(on, etcd)}`] as const;
  };
  for (const text of [sample, stringify(parse(sample))]) {
    const [on, command] = withManifest(text);
    for (const _ of [1, 2]) await runOn(on, command);
    const pod = parse(on.read(etcd));
    const { name, hostPath } = pod.spec.volumes.shift();
    assert.deepEqual(hostPath, { path, type: 'File' });
    assert.deepEqual(pod.spec.containers[0].volumeMounts.shift(), { name, mountPath: path, readOnly: true });
    assert.deepEqual(pod, parse(sample));
  }
  for (const text of [
    JSON.stringify(parse(sample)),
    sample.replace('  containers:\n', '$&  - image: sidecar\n'),
  ])
    await assertRefused(...withManifest(text), /add the volume manually/);
});

it('adds a hosts entry only for a name that is missing, and that the API server has', async (t) => {
  const on = master(t);
  on.write('etc/hosts', '127.0.0.1 localhost');
  const command = `edit-settings run add-host api.test:6443:fd00::1 kubelet ${hashed(on, '/etc/hosts')}`;
  fakeCommand(on, 'getent', 'exit 0');
  await assertRefused(on, command, /resolves again/);
  fakeCommand(on, 'getent', 'grep "$2" "$CPR_ROOT/etc/hosts"');
  fakeCommand(on, 'curl', 'exit 60');
  await assertRefused(on, command, /does not serve api\.test:6443/);
  fakeCommand(on, 'curl', 'exit 0');
  for (const _ of [1, 2]) await runOn(on, command);
  assert.equal(on.read('etc/hosts'), '127.0.0.1 localhost\nfd00::1 api.test\n');
});

it("keeps the kubelet's new checkpoint on a retry, and restores the old one in a rollback", async (t) => {
  const [on, file] = [master(t), '/var/lib/kubelet/cpu_manager_state'];
  on.write(file, 'old');
  const planned = hashed(on, file);
  await assertRefused(on, `reset-checkpoint run ${file} other`, /has changed since the plan/);
  await runOn(on, `reset-checkpoint run ${planned}`);
  assert.equal(on.has(file), false);
  on.write(file, 'new');
  await runOn(on, `reset-checkpoint run ${planned}`);
  await runOn(on, 'check-changes run');
  assert.deepEqual([on.read(file), restarts(on)], ['new', 1]);
  await runOn(on, `reset-checkpoint rollback ${planned}`);
  assert.equal(on.read(file), 'old');
});
