import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, it } from 'node:test';
import { parseCredential } from '../../../client/rescue/discovery/credential.ts';
import type { Discovery } from '../../../client/rescue/discovery/discover.ts';
import { listedMasters } from '../../../client/rescue/discovery/masters.ts';
import { clusterFrom, clusterNameOf } from '../../../client/rescue/session.ts';
import { parseDestination } from '../../../client/rescue/ssh/routes.ts';
import { certificate } from '../../activities/support/certificates.ts';
import {
  addressOf,
  databaseOf,
  fakeNetwork,
  membersOf,
  newKubeconfig,
  ownKubeconfig,
} from './support/network.ts';

const all = ['master-0', 'master-1', 'master-2'];
const database = 'var/lib/etcd/member/snap/db';
const namesIn = ({ masters, reached }: Discovery) => [
  Object.keys(masters),
  reached.map(({ name }) => name).toSorted(),
];

const kubeconfigAt = (index: number) => ownKubeconfig.replace('api.test', addressOf(index));

describe('discovery without the API', () => {
  it('lists a master that is down, and does not mistake another cluster for it', async (t) => {
    const network = fakeNetwork(t);
    network.master(0);
    network.master(1, { kubeconfig: await newKubeconfig() });
    const found = await network.discover(0);
    assert.deepEqual(namesIn(found), [all, ['master-0']]);
    assert.match(
      found.warnings.toSorted().join(),
      /has a new address.*master-1: .* not a node of this cluster.*master-2: .*No route to host/,
    );
    using cluster = clusterFrom(found, clusterNameOf(found));
    assert.deepEqual(
      [cluster.name, cluster.platformName, cluster.policy.approvals],
      ['prod', 'kubeadm', 'none'],
    );
    const call = { node: 'master-1', script: 'restart-kubelet.sh', runId: 'run' } as const;
    await assert.rejects(cluster.session.transportTo(cluster).run(call), { type: 'NodeUnreachable' });
  });

  it('finds the others from a master that restarted as an empty cluster', async (t) => {
    const network = fakeNetwork(t);
    const first = network.master(0);
    first.write(database, databaseOf(membersOf(0), 2));
    first.prints('ss', `TIME-WAIT 0 0 [::ffff:${addressOf(0)}]:2380 [::ffff:${addressOf(1)}]:41000`);
    network.master(1);
    network.master(2);
    assert.deepEqual(namesIn(await network.discover(0)), [all, all]);
  });

  it('ignores a member that only outdated data lists', async (t) => {
    const network = fakeNetwork(t);
    network.master(0).write(database, databaseOf(membersOf(0, 1, 7), 50));
    network.master(1);
    network.master(2);
    assert.deepEqual(namesIn(await network.discover(0)), [all, all]);
  });

  it('lists the fifth master although its Node was deleted', async (t) => {
    const network = fakeNetwork(t);
    const members = membersOf(0, 1, 2, 3, 4);
    network.master(0, { members });
    const { reached } = await network.discover(0);
    const nodes = members.map(([name, address]) => ({ name, address }));
    assert.equal(listedMasters(reached, nodes.slice(0, 4)).length, 5);
  });

  it('says when the list of masters is unknown', async (t) => {
    const network = fakeNetwork(t);
    const node = network.master(0);
    node.write(database, 'garbage');
    assert.match((await network.discover(0)).warnings.join(), /name all of them/);
    assert.equal(Object.keys((await network.discover(0, 1, 2)).masters).length, 3);
    node.prints('ss', `ESTAB 0 0 ${addressOf(0)}:2380 ${addressOf(1)}:41000`);
    const { masters, warnings } = await network.discover(0);
    assert.deepEqual(Object.keys(masters), [addressOf(1), 'master-0']);
    assert.match(warnings.join(), new RegExp(`node name of ${addressOf(1)} is unknown.* cannot fence`));
  });

  for (const count of [2, 4])
    it(`warns that a master may be missing if etcd has ${count} members`, async (t) => {
      const network = fakeNetwork(t);
      const remaining = [...Array(count).keys()];
      for (const index of [...remaining, count]) network.master(index, { members: membersOf(...remaining) });
      const found = await network.discover(0);
      assert.equal(Object.keys(found.masters).length, count);
      assert.match(found.warnings.join(), /may be missing/);
      const complete = await network.discover(0, count);
      assert.deepEqual([Object.keys(complete.masters).length, complete.warnings], [count + 1, []]);
    });

  it("does not follow a copy of a master to the original's peers, unless one of them is named too", async (t) => {
    const network = fakeNetwork(t);
    network.master(5, { name: 'master-0' });
    network.master(1);
    await assert.rejects(network.discover(5), /a copy/);
    assert.equal((await network.discover(5, 1)).masters['master-0']?.address, addressOf(5));
  });

  it("does not contact a single master's old address, and reads its kubeconfig again after a change", async (t) => {
    const network = fakeNetwork(t);
    const node = network.master(5, { name: 'master-0', members: membersOf(0), kubeconfig: kubeconfigAt(0) });
    const found = await network.discover(5);
    assert.deepEqual([found.warnings, [...network.contacted()]], [[], [addressOf(5)]]);
    using cluster = clusterFrom(found, 'prod');
    node.write('etc/kubernetes/admin.conf', kubeconfigAt(5));
    const later = performance.now() + 60_000;
    t.mock.method(performance, 'now', () => later);
    assert.equal((await cluster.session.credential()).credential.server.hostname, addressOf(5));
  });

  it('keeps the node name of a master whose hostname has changed', async (t) => {
    const network = fakeNetwork(t);
    const node = network.master(0, { name: 'renamed', members: membersOf(0) });
    node.write(
      'var/lib/kubelet/pki/kubelet-client-current.pem',
      (await certificate('CN=system:node:master-0')).pem,
    );
    assert.deepEqual(Object.keys((await network.discover(0)).masters), ['master-0']);
  });

  for (const [owner, name] of [
    ['master-2', 'master-2'],
    ['master-1', 'renamed'],
  ])
    it(`names a master ${name} if its database is unreadable and its certificate is that of ${owner}`, async (t) => {
      const network = fakeNetwork(t);
      const node = network.master(0, { name: 'renamed' });
      const { pem } = await certificate(`O=system:nodes, CN=system:node:${owner}`);
      const manifest = new URL('../../activities/support/kubeadm/etcd.yaml', import.meta.url);
      node.unit({ Environment: '' });
      node.write('proc/sys/kernel/hostname', 'renamed\n');
      node.write('var/lib/kubelet/pki/kubelet-client-current.pem', pem);
      node.write('etc/kubernetes/manifests/etcd.yaml', readFileSync(manifest));
      node.write('var/lib/etcd/member/snap/db', 'damaged');
      assert.equal((await network.discover(0)).first.name, name);
    });

  it('never passes an option or shell syntax from the cluster to ssh', async (t) => {
    const network = fakeNetwork(t);
    const members = ['-oProxyCommand=id', '$(id)', 'a;id'].map((host): [string, string] => [host, host]);
    network.master(0, { members: [...membersOf(0), ...members] });
    await network.discover(0);
    assert.deepEqual([...network.contacted()], [addressOf(0)]);
  });

  it('refuses hosts from two clusters, even if they share a CA', async (t) => {
    const network = fakeNetwork(t);
    network.master(0, { members: membersOf(0) });
    network.master(1, { kubeconfig: await newKubeconfig() });
    network.master(2, {
      kubeconfig: ownKubeconfig.replace('api.test', 'staging.test'),
      members: membersOf(2),
    });
    network.master(3, { name: 'master-0', members: membersOf(0) });
    await assert.rejects(network.discover(0, 1), /certificate authorities/);
    await assert.rejects(network.discover(0, 2), /share neither/);
    await assert.rejects(network.discover(0, 3), /named master-0/);
  });

  it('refuses a worker node, a machine without Kubernetes, and another distribution', async (t) => {
    const network = fakeNetwork(t);
    const node = network.master(0);
    node.remove('var/lib/etcd');
    node.write('etc/kubernetes/kubelet.conf', '');
    await assert.rejects(network.discover(0), /worker node/);
    node.remove('var/lib/kubelet');
    node.remove('etc/kubernetes');
    await assert.rejects(network.discover(0), /No kubeadm/);
    node.write('var/lib/rancher/k3s/agent/file', '');
    await assert.rejects(network.discover(0), { code: 'RescueRefused', message: /runs k3s/ });
  });
});

describe("a master's kubeconfig", () => {
  it('is saved with an address that works outside the cluster', async () => {
    assert.match(await newKubeconfig('https://127.0.0.1:6443'), /server: https:..192.0.2.10:6443/);
    assert.match(await newKubeconfig('https://api-int.prod.test:6443'), /server: https:..api.prod.test:6443/);
  });

  it('cannot name a file or a program on this machine', () => {
    assert.ok(parseCredential(ownKubeconfig));
    for (const instead of ['client-key: /etc/passwd', 'exec: {command: id}', '[not yaml'])
      assert.equal(parseCredential(ownKubeconfig.replace(/client-key-data: .*/, instead)), undefined);
  });
});

describe('an SSH destination', () => {
  it('has the forms that ssh accepts', () => {
    const parsed = ['m0', 'a@corp.test@m0', 'ssh://core@m0:2222/', 'core@fd00::1', 'ssh://[fd00::1]:23']
      .map((text) => parseDestination(text, { port: '22' }))
      .map(({ user = '', host, port }) => `${user} ${host} ${port}`);
    assert.deepEqual(parsed, [
      ' m0 22',
      'a@corp.test m0 22',
      'core m0 2222',
      'core fd00::1 22',
      ' fd00::1 23',
    ]);
    for (const text of ['', 'core@', 'ssh://', '-oProxyCommand=id', 'a b', 'm0:22', 'https://m0:6443'])
      assert.throws(() => parseDestination(text, {}), { code: 'BadUsage' }, text);
  });
});
