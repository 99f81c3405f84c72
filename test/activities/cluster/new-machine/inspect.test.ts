import assert from 'node:assert/strict';
import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { inspectNewMachine } from '../../../../activities/cluster/new-machine/inspect.ts';
import { fakeNode } from '../../support/fakes/node.ts';

/** A blank machine with containerd 2 and its default settings, and without any image. */
function blankMachine(t: TestContext) {
  const node = fakeNode(t, 'master-1', { platformName: 'kubeadm' });
  node.write('etc/ssh/ssh_host_ed25519_key.pub', 'key');
  node.write('proc/swaps', 'Filename\n');
  const info = {
    config: { containerd: { defaultRuntimeName: 'runc', runtimes: { runc: { options: {} } } } },
  };
  const programs = {
    // Like kubeadm 1.37, which listens on the advertised address to find out whether etcd's ports are free.
    kubeadm: `[ "$1" = init ] || exit 0
      address=$(grep -ve --- "$5" | jq -rs '(.[1].apiServer.extraArgs[]? | select(.name == "advertise-address").value)
        // .[0].localAPIEndpoint.advertiseAddress')
      [ "$address" = 0.0.0.0 ] || { echo '[ERROR Port-2379]: Port 2379 is in use'; exit 1; }`,
    kubelet: '',
    ip: '',
    containerd: `echo "      sandbox = 'registry.k8s.io/pause:3.10'"`,
    crictl: `case $3 in
      info) echo '${JSON.stringify(info)}' ;;
      version) printf 'RuntimeName:  containerd\\nRuntimeVersion:  v2.2.0\\n' ;;
      inspecti) exit 1 ;;
      *) echo '{"containers": [], "items": []}' ;;
    esac`,
  };
  for (const [name, script] of Object.entries(programs)) {
    node.write(`bin/${name}`, `#!/bin/sh\n${script}\n`);
    chmodSync(join(node.root, 'bin', name), 0o755);
  }
  const settings = {
    images: [],
    address: '10.78.0.11',
    ports: { api: 6443, client: 2379, peer: 2380 },
    directories: {
      data: '/var/lib/etcd',
      wal: '/var/lib/etcd/member/wal',
      certificates: '/etc/kubernetes/pki',
    },
    endpoint: 'api:6443',
    cgroupDriver: 'systemd',
    allowsSwap: false,
    requiredPaths: [],
    otherManifests: [],
  };
  const access = { transport: node.transport, signal: t.signal };
  const probe = { ports: [], authorities: '', mayPull: false };
  return {
    node,
    inspect: (version: string) => inspectNewMachine(access, 'master-1', { ...settings, version }, probe),
  };
}

test("containerd 2's cgroup driver matters only while the kubelet does not ask for it", async (t) => {
  const { inspect } = blankMachine(t);
  assert.equal((await inspect('v1.30.9')).cgroupDriver, 'cgroupfs');
  assert.equal((await inspect('v1.31.0')).cgroupDriver, undefined);
});

test("containerd 2's pause image is checked", async (t) => {
  const { missingImages } = await blankMachine(t).inspect('v1.34.3');
  assert.ok(missingImages.includes('registry.k8s.io/pause:3.10: not pulled yet'), missingImages.join());
});

test("etcd's ports count as free on a machine that lacks the other master's address", async (t) => {
  assert.deepEqual((await blankMachine(t).inspect('v1.37.3')).preflight, []);
});

test('a machine without host keys and a DMI UUID has no identity', async (t) => {
  const { node, inspect } = blankMachine(t);
  node.remove('etc/ssh/ssh_host_ed25519_key.pub');
  await assert.rejects(inspect('v1.34.3'), /DMI UUID/);
});
