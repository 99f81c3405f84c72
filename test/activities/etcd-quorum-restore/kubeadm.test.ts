import assert from 'node:assert/strict';
import { chownSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { inspectMaster } from '../../../activities/etcd-quorum-restore/inspect.ts';
import { matchPeers } from '../../../activities/etcd-quorum-restore/parse-inspection.ts';
import { known, unknown, valueOf } from '../../../domain/cluster/reading.ts';
import type { NodeScriptName } from '../../../domain/run/node-scripts.ts';
import { databaseWithKey, entry, logOf } from '../support/etcd/files.ts';
import { serveGateway } from '../support/etcd/gateway.ts';
import { clusterWith, fakeNode } from '../support/fakes/node.ts';

const node = 'master-1';
const manifest = 'etc/kubernetes/manifests/etcd.yaml';
const member = 'srv/etcd/member';
const quarantine = 'srv/etcd-quarantine-run';
const installed = '/registry/configmaps/kube-system/kubeadm-config';

const pod = (image: string, mount: string, hostPath: string, flags: string[]) => `spec:
  containers:
  - command:
${flags.map((flag) => `    - ${flag}\n`).join('')}    image: ${image}
    volumeMounts:
    - mountPath: ${mount}
      name: volume
  volumes:
  - hostPath:
      path: ${hostPath}
    name: volume
`;

const etcdPod = (...flags: string[]) =>
  pod('registry.k8s.io/etcd:3.5.9-0', '/var/lib/etcd', '/srv/etcd', [
    '--data-dir=/var/lib/etcd',
    '--listen-peer-urls=https://127.0.0.12:1',
    '--initial-advertise-peer-urls=https://127.0.0.12:1',
    '--initial-cluster=a=https://127.0.0.11:1,b=https://127.0.0.12:1,gone=https://127.0.0.99:1',
    ...flags,
  ]);

/** A database at revision 9 that contains this text, padded to the size of a snapshot without its trailer. */
function database(text: string): Buffer {
  const revision = Buffer.from([0, 0, 0, 0, 0, 0, 0, 9, 95, 0, 0, 0, 0, 0, 0, 0, 0]);
  return Buffer.concat([databaseWithKey(revision), Buffer.from(text.padEnd(512))]);
}

function master(t: TestContext) {
  const on = fakeNode(t, node, { platformName: 'kubeadm' });
  on.write('var/lib/kubelet/kubeadm-flags.env', '');
  on.write(manifest, etcdPod());
  on.write(
    'etc/kubernetes/manifests/kube-apiserver.yaml',
    pod('registry.k8s.io/kube-apiserver:v1.34.3', '/settings', '/srv/api', [
      '--encryption-provider-config=/settings/encryption.yaml',
      '--audit-log-path=/settings/requests.json',
    ]),
  );
  on.write(`${member}/snap/db`, database(installed));
  on.write(`${member}/wal/0.wal`, logOf('a1', entry(2, 5)));
  /** The member leads a cluster of this size, with this many of kubeadm's objects. */
  const leads = (members = 0, objects = 0) => {
    const header = '"header":{"cluster_id":"7","member_id":"8","revision":"9","raft_term":"2"}';
    const body = `{${header},"leader":"8","version":"3.5.9","dbSize":"1","members":[${Array(members).fill('{}').join()}]${objects ? `,"count":"${objects}"` : ''}}`;
    serveGateway(on, { status: body, list: body, range: body });
  };
  const access = { cluster: clusterWith(node), transport: on.transport, signal: t.signal };
  return {
    ...on,
    leads,
    run: (script: NodeScriptName, ...args: string[]) =>
      on.transport.run({ node, script, runId: 'run', args: [node, ...args] }),
    survey: () => inspectMaster(access, node, { scope: 'all', runId: 'observe' }),
  };
}

describe('a quorum restore on a kubeadm master', { concurrency: 4 }, () => {
  it('reads the data directory, peer URL, encryption keys and audit log through the manifests', async (t) => {
    const on = master(t);
    on.write(
      'srv/api/encryption.yaml',
      'providers:\n- aescbc:\n    keys:\n    - name: key1\n      secret: c2VjcmV0\n',
    );
    on.write(
      'srv/api/requests.json',
      '{"verb":"patch","responseStatus":{"code":200},"stageTimestamp":"2026-11-22T08:00:00Z"}\n',
    );
    const { memberDirectory, directories, peerUrl, encryptionKeys, lastWriteAt, forcesNewCluster } =
      await on.survey();
    assert.deepEqual(
      [
        memberDirectory,
        directories[0]?.database?.revision,
        peerUrl,
        encryptionKeys,
        lastWriteAt,
        forcesNewCluster,
      ],
      [`/${member}`, 9, 'https://127.0.0.12:1', ['aescbc:key1'], '2026-11-22T08:00:00.000Z', undefined],
    );
  });

  it('attributes members to masters by their own URL or their address, and keeps the rest apart', async (t) => {
    const masters = [
      { name: 'master-0', seen: unknown('off', 'ssh') },
      { name: node, seen: known(await master(t).survey(), 'ssh') },
    ];
    const inventory = { 'master-0': { address: '127.0.0.11' }, [node]: { address: 'management.example' } };
    const { peers, otherPeers } = valueOf(matchPeers(masters, inventory)[1]?.seen) ?? assert.fail();
    assert.deepEqual(peers, [
      { node: 'master-0', host: '127.0.0.11', port: 'refused' },
      { node, host: '127.0.0.12', port: 'refused' },
    ]);
    assert.deepEqual(otherPeers, [{ host: '127.0.0.99', port: 'refused' }]);
  });

  it('probes a master of the inventory that neither the manifest nor the database lists', async (t) => {
    const { transport } = master(t);
    const masters = { [node]: { address: '127.0.0.12' }, 'master-2': { address: '127.0.0.13' } };
    const access = { cluster: { ...clusterWith(node), masters }, transport, signal: t.signal };
    const seen = known(await inspectMaster(access, node, { scope: 'member', runId: 'observe' }), '');
    const [own] = matchPeers(
      [
        { name: node, seen },
        { name: 'master-2', seen: unknown('off', '') },
      ],
      masters,
    );
    assert.deepEqual(valueOf(own?.seen)?.peers[1], { node: 'master-2', host: '127.0.0.13', port: 'refused' });
  });

  it(
    'gives the restored data the owner of the data directory',
    { skip: process.getuid?.() !== 0 && 'needs root' },
    async (t) => {
      const on = master(t);
      on.write(`${quarantine}/restored/member/wal/0.wal`, 'restored');
      chownSync(join(on.root, 'srv/etcd'), 997, 996);
      await on.run('fence-etcd.sh', '1000');
      await on.run('start-etcd.sh', 'restored');
      const { uid, gid } = statSync(join(on.root, member, 'wal/0.wal'));
      assert.deepEqual([uid, gid], [997, 996]);
    },
  );

  it('reports --force-new-cluster unless it is false', async (t) => {
    const on = master(t);
    for (const [flag, expected] of [
      ['--force-new-cluster', true],
      ['"--force-new-cluster=true"', true],
      ['--force-new-cluster=false', undefined],
    ] as const) {
      on.write(manifest, etcdPod(flag));
      assert.equal((await on.survey()).forcesNewCluster, expected, flag);
    }
  });

  it('accepts a snapshot of the same or the previous minor version', async (t) => {
    const on = master(t);
    const releases = [];
    for (const minor of [32, 33, 34, 35]) {
      const config = `${installed}\nkind: ClusterConfiguration\nkubernetesVersion: v1.${minor}.1\n`;
      on.write('var/backups/etcd/daily.db', Buffer.concat([database(config), Buffer.alloc(32)]));
      releases.push((await on.survey()).snapshots[0]?.contents?.release);
    }
    assert.deepEqual(releases, ['other', 'same', 'same', 'other']);
  });

  it('fences a leader only if it is alone and has none of kubeadm’s objects', async (t) => {
    const on = master(t);
    for (const [members, objects] of [
      [1, 1],
      [2, 0],
    ]) {
      on.leads(members, objects);
      assert.equal((await on.survey()).answer?.hasLeader, true);
      await assert.rejects(on.run('fence-etcd.sh', '1000'), /quorum has recovered/);
    }
    on.leads(1, 0);
    on.write(`${member}/snap/db`, database('/registry/namespaces/default'));
    const { leadsEmptyCluster, answer, directories } = await on.survey();
    assert.deepEqual(
      [leadsEmptyCluster, answer, directories[0]?.empty, directories[0]?.database],
      [true, undefined, true, undefined],
    );
    await on.run('fence-etcd.sh', '1000');
    assert.deepEqual(
      [member, manifest, `${quarantine}/member`].map((path) => on.has(path)),
      [false, false, true],
    );
  });

  it('finds its custom directory again while fenced, and rolls back the manifest only with data', async (t) => {
    for (const hasData of [true, false]) {
      const on = master(t);
      await on.run('fence-etcd.sh', '1000');
      if (!hasData) on.remove(`${quarantine}/member`);
      assert.equal((await on.survey()).peerUrl, 'https://127.0.0.12:1');
      await on.run('unfence-etcd.sh');
      assert.deepEqual([on.has(member), on.has(manifest)], [hasData, hasData]);
    }
  });

  it('starts the restored data with the unchanged manifest, and restarts a kubelet that ignores it', async (t) => {
    const on = master(t);
    on.write(`${quarantine}/restored/member/wal/0.wal`, 'restored');
    await on.run('fence-etcd.sh', '1000');
    await on.run('start-etcd.sh', 'restored');
    assert.deepEqual([on.read(`${member}/wal/0.wal`), on.read(manifest)], ['restored', etcdPod()]);
    assert.ok(on.calls().includes('systemctl restart --no-block kubelet'));
  });
});
