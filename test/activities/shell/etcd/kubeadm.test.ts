import assert from 'node:assert/strict';
import { readFileSync, symlinkSync } from 'node:fs';
import { describe, it, type TestContext } from 'node:test';
import { parse } from 'yaml';
import { parseHost } from '../../../../activities/cluster/etcd/parse/host.ts';
import type { NodeScriptName } from '../../../../domain/run/node-scripts.ts';
import { certificate } from '../../support/certificates.ts';
import { fails } from '../../support/failures.ts';
import { fakeNode, type FakeNode } from '../../support/fakes/node.ts';

/** As kubeadm 1.34.3 writes it on the init node. */
const written = readFileSync(new URL('../../support/kubeadm/etcd.yaml', import.meta.url), 'utf8');
const manifest = 'etc/kubernetes/manifests/etcd.yaml';
const clientCertificate = 'var/lib/kubelet/pki/kubelet-client-current.pem';
const peerUrl = 'https://10.78.0.13:2380';
const others = 'master-0=https://10.78.0.11:2380,master-1=https://10.78.0.12:2380';

function master(t: TestContext, text = written, data = 'var/lib/etcd'): FakeNode {
  const node = fakeNode(t, 'master-2', { platformName: 'kubeadm' });
  node.write(manifest, text);
  node.write(`${data}/member/wal/0.wal`, 'log');
  return node;
}

function run(on: FakeNode, script: NodeScriptName, args: string[] = [], runId = 'r1') {
  return on.transport.run({ node: 'master-2', script, runId, args: ['master-2', ...args] });
}

const join = (on: FakeNode, role = 'learner', runId = 'r1') =>
  run(on, 'join-etcd.sh', ['start', peerUrl, role, others], runId);

const wouldStartEmpty = async (node: FakeNode) =>
  'etcdWouldStartEmpty' in (await run(node, 'observe-kubelet.sh', ['5']));

const editKept = (from: string, to: string) => (node: FakeNode) =>
  node.write('var/lib/etcd-recovery/etcd.yaml', written.replace(from, to));

describe('stopping etcd on kubeadm', { concurrency: 4 }, () => {
  it('leaves the manifest out, even when the rollback asks for it, so that no second cluster starts', async (t) => {
    const node = master(t);
    await run(node, 'quarantine-etcd.sh');
    await run(node, 'quarantine-etcd.sh');
    assert.equal(node.has(manifest), false);
    assert.match((await run(node, 'restore-etcd.sh', ['manifest']))['why']!, /stays stopped/);
    assert.equal(node.has(manifest), false);
  });

  it('restarts the kubelet after it removed the manifest, unless the kubelet is stopped or would not come back', async (t) => {
    const restarts = async (change: (node: FakeNode) => void) => {
      const node = master(t);
      node.write(clientCertificate, (await certificate('CN=system:node:master-2')).pem);
      node.write(
        'fake/die',
        `timeout() { [ "$2" != systemctl ] || [ ! -e "$CPR_ROOT/${manifest}" ] || return; command timeout "$@"; }`,
      );
      change(node);
      await run(node, 'quarantine-etcd.sh');
      return node.calls().includes('systemctl restart kubelet');
    };
    assert.equal(await restarts(() => {}), true);
    assert.equal(await restarts((node) => node.unit({ ActiveState: 'inactive' })), false);
    assert.equal(await restarts((node) => node.remove(clientCertificate)), false);
  });

  it('restores the manifest together with the data', async (t) => {
    const node = master(t);
    await run(node, 'quarantine-etcd.sh');
    await run(node, 'restore-etcd.sh', ['all']);
    assert.deepEqual([node.read(manifest), node.read('var/lib/etcd/member/wal/0.wal')], [written, 'log']);
    assert.equal(node.has('var/lib/etcd-recovery/etcd.yaml'), false);
  });

  for (const [title, text] of Object.entries({
    'a custom data directory': written.replaceAll('/var/lib/etcd\n', '/srv/etcd\n'),
    'a host path that differs from --data-dir': written.replace(
      ' path: /var/lib/etcd\n',
      ' path: "/srv/etcd/"  # restored\n',
    ),
    'the data directory in a JSON manifest': JSON.stringify(
      parse(written.replaceAll('/var/lib/etcd\n', '/srv/etcd\n')),
    ),
    'a data directory below its mount': written
      .replace('-dir=/var/lib/etcd', '-dir=/var/lib/etcd/etcd')
      .replace(' path: /var/lib/etcd\n', ' path: /srv\n'),
  })) {
    it(`finds ${title}, also while the manifest is out`, async (t) => {
      const node = master(t, text, 'srv/etcd');
      assert.equal((await run(node, 'quarantine-etcd.sh'))['directory'], '/srv/etcd-quarantine-r1');
      await run(node, 'restore-etcd.sh', ['all']);
      assert.equal(node.read('srv/etcd/member/wal/0.wal'), 'log');
    });
  }
});

describe('the layout of etcd on kubeadm', { concurrency: 4 }, () => {
  const wal = 'var/lib/etcd/member/wal/0.wal';
  const withWalDirectory = written.replace('    - --name=', '    - --wal-dir=/var/lib/etcd/fast\n$&');

  it('has data only if the directory that etcd reads has a WAL file', async (t) => {
    const node = master(t, withWalDirectory);
    assert.equal(await wouldStartEmpty(node), true);
    node.write('var/lib/etcd/fast/0.wal', 'log');
    assert.equal(await wouldStartEmpty(node), false);
    node.write(manifest, written);
    node.remove(wal);
    node.write('var/lib/etcd/member/wal/0.tmp', '');
    assert.equal(await wouldStartEmpty(node), true);
    await run(node, 'quarantine-etcd.sh');
    assert.match((await run(node, 'restore-etcd.sh', ['all']))['why']!, /stays stopped/);
    assert.equal(node.has(manifest), false);
  });

  it('is reported, and nothing is moved, if the WAL is separate', async (t) => {
    const node = master(t, withWalDirectory);
    node.write('var/lib/etcd/fast/0.wal', Buffer.from('040000000000008408041000', 'hex'));
    const { data } = parseHost(await run(node, 'observe-etcd.sh'));
    assert.equal(data.walDirectory, '/var/lib/etcd/fast');
    assert.doesNotMatch(data.faults.join(), /wal|fast/);
    await assert.rejects(run(node, 'quarantine-etcd.sh'), fails('PreconditionFailed', /keeps its WAL in/));
    assert.ok(node.has(manifest) && node.has(wal));
  });

  it('is unknown if the manifest is not understood, which stops every script that depends on it', async (t) => {
    const node = master(t, written.replace('    - etcd\n', '    - sh\n'));
    assert.equal(parseHost(await run(node, 'observe-etcd.sh')).data.state, 'unknown');
    const scripts = [
      'quarantine',
      'restore',
      'fence',
      'unfence',
      'start',
      'join',
      'release',
      'snapshot',
      'survey',
      'measure',
      'back-up',
    ] as const;
    for (const script of scripts)
      await assert.rejects(
        run(node, `${script}-etcd.sh`, ['all', '1', '1']),
        fails('PreconditionFailed', /etcd.yaml .*another program/),
      );
    await assert.rejects(run(node, 'back-up-certificates.sh'), /through another program/);
    assert.ok(node.has(manifest) && node.has(wal));
  });

  it('is refused if the data is a symlink or has no WAL, or if etcd is external', async (t) => {
    const node = master(t, written, 'srv/etcd');
    node.write('var/lib/etcd/other', '');
    symlinkSync(`${node.root}/srv/etcd/member`, `${node.root}/var/lib/etcd/member`);
    await assert.rejects(run(node, 'quarantine-etcd.sh'), /member is a symlink/);
    node.remove(manifest);
    node.write(
      'etc/kubernetes/manifests/kube-apiserver.yaml',
      'spec: {containers: [{args: [--etcd-servers=https://a:1]}]}',
    );
    for (const script of ['observe-etcd', 'read-members', 'stage-snapshot', 'check-backup-source'] as const)
      await assert.rejects(
        run(node, `${script}.sh`, ['check']),
        fails('PreconditionFailed', /etcd is external/),
      );
    node.write('var/lib/etcd-recovery/etcd.yaml', written);
    node.remove(wal);
    await assert.rejects(run(node, 'start-etcd.sh', ['/var/lib/etcd/member']), /has no WAL/);
  });

  it('is unknown if the manifest cannot be read', async (t) => {
    const node = master(t);
    node.remove(manifest);
    node.write(`${manifest}/file`, '');
    await assert.rejects(run(node, 'quarantine-etcd.sh'), /etcd.yaml cannot be read/);
  });

  it('is read again if the manifest changes while the script waits for the lock', async (t) => {
    const node = master(t);
    node.write('srv/etcd/member/wal/0.wal', 'log');
    node.write(
      'fake/die',
      `flock() { sed -i 's, path: /var/lib/etcd, path: /srv/etcd,' "$CPR_ROOT/${manifest}"; }`,
    );
    await run(node, 'quarantine-etcd.sh');
    assert.deepEqual([node.has(wal), node.has('srv/etcd/member')], [true, false]);
    node.write('fake/die', `flock() { echo '#' >>"$CPR_ROOT/${manifest}"; }`);
    await assert.rejects(run(node, 'quarantine-etcd.sh'), fails('OutcomeUnknown', /keep changing/));
  });
});

describe('joining on kubeadm', { concurrency: 4 }, () => {
  const joining = written.replace(
    `--initial-cluster=master-2=${peerUrl}\n`,
    `--initial-cluster=${others},master-2=${peerUrl}\n    - --initial-cluster-state=existing\n`,
  );

  it('changes only the members and the cluster state in the manifest, once', async (t) => {
    const node = master(t, written.replace('    - --name=', '    - --initial-cluster-state=new\n$&'));
    await run(node, 'quarantine-etcd.sh');
    assert.equal((await join(node))['changed'], 'yes');
    assert.equal((await join(node, 'voter'))['changed'], 'no');
    assert.equal(node.read(manifest), joining);
  });

  it('stops the API server once, right before it restarts a kubelet that does not start etcd', async (t) => {
    const node = master(t);
    const labels = { 'io.kubernetes.pod.name': 'kube-apiserver-master-2' };
    const apiServer = { id: 'api', metadata: { name: 'kube-apiserver' }, state: 'CONTAINER_RUNNING', labels };
    node.write('fake/containers.json', JSON.stringify({ containers: [apiServer] }));
    await run(node, 'quarantine-etcd.sh');
    await join(node);
    await run(node, 'join-etcd.sh', ['finish']);
    assert.deepEqual(
      node.calls().filter((call) => /^(crictl stop|systemctl restart)/.test(call)),
      ['crictl stop --timeout 0 api', 'systemctl restart --no-block kubelet'],
    );
  });

  it('does not accept a manifest that reappeared', async (t) => {
    const node = master(t);
    await run(node, 'quarantine-etcd.sh');
    node.write(manifest, written);
    await assert.rejects(join(node), fails('PreconditionFailed', /was recreated/));
  });

  it('continues from the manifest that an earlier run left out', async (t) => {
    const node = master(t);
    await run(node, 'quarantine-etcd.sh');
    await run(node, 'quarantine-etcd.sh', [], 'r2');
    await join(node, 'learner', 'r2');
    assert.equal(node.read(manifest), joining);
  });

  for (const [title, change, role, error] of [
    [
      'the peer URL differs',
      editKept('peer-urls=https://10.78.0.13', '$&0'),
      'learner',
      /does not have the peer URL/,
    ],
    ['the name is invalid', editKept('--name=master-2', '--name=a b'), 'learner', /not a valid member list/],
    ['the members cannot be set', editKept('--initial-cluster=', '--other='), 'learner', /can be edited/],
    [
      'the run was aborted',
      (node: FakeNode) => node.write('var/lib/etcd-recovery/r1/aborted', ''),
      'learner',
      /aborted/,
    ],
    ['the old member is still listed', () => {}, 'voter', /a voter is listed/],
    [
      'data has appeared',
      (node: FakeNode) => node.write('var/lib/etcd/member/wal/0.wal', ''),
      'learner',
      /data has appeared/,
    ],
  ] as const) {
    it(`does not start etcd if ${title}`, async (t) => {
      const node = master(t);
      await run(node, 'quarantine-etcd.sh');
      change(node);
      await assert.rejects(join(node, role), fails('PreconditionFailed', error));
      assert.equal(node.has(manifest), false);
    });
  }
});

describe('the platform of a node', { concurrency: 4 }, () => {
  it('is compared with the inventory before anything is changed', async (t) => {
    const node = fakeNode(t, 'master-2');
    node.write('var/lib/kubelet/kubeadm-flags.env', '');
    await assert.rejects(run(node, 'quarantine-etcd.sh'), fails('WrongPlatform', /runs kubeadm.* openshift/));
    assert.ok(node.has('etc/kubernetes/manifests/etcd-pod.yaml'));
  });

  it('gives the node name from the kubelet flags, even while the kubelet is stopped', async (t) => {
    const node = master(t);
    node.write(
      'var/lib/kubelet/kubeadm-flags.env',
      'KUBELET_KUBEADM_ARGS="--v=2 --hostname-override cp-7"\n',
    );
    await assert.rejects(run(node, 'quarantine-etcd.sh'), fails('PreconditionFailed', /is named 'cp-7'/));
    node.write('etc/kubernetes/kubelet.env', 'KUBELET_HOSTNAME="--hostname-override=cp-8"\n');
    await assert.rejects(run(node, 'quarantine-etcd.sh'), /is named 'cp-8'/);
    node.write('etc/kubernetes/kubelet.env', 'KUBELET_ARGS="--v=2 \\\n--hostname-override=cp-9 \\\n"\n');
    await assert.rejects(run(node, 'quarantine-etcd.sh'), /is named 'cp-9'/);
  });
});

it('a kubelet between two runs can start etcd only if its last run was long', async (t) => {
  const node = master(t);
  node.write('fake/die', 'curl() { return 7; }');
  for (const [SubState, seconds, expected] of [
    ['auto-restart', 100, true],
    ['auto-restart', 1, false],
    ['dead', 100, false],
  ] as const) {
    node.unit({
      SubState,
      ExecMainStartTimestampMonotonic: '9000000000',
      ExecMainExitTimestampMonotonic: `${9000 + seconds}000000`,
    });
    assert.equal(
      parseHost(await run(node, 'observe-etcd.sh')).kubeletResponds,
      expected,
      `${SubState} ${seconds}`,
    );
  }
});

it('a member that crashes again while it is observed is still reported as failed', async (t) => {
  const node = master(t);
  const labels = {
    'io.kubernetes.pod.namespace': 'kube-system',
    'io.kubernetes.pod.name': 'etcd-master-2',
  };
  const exited = { metadata: { name: 'etcd' }, state: 'CONTAINER_EXITED', createdAt: '1', labels };
  node.write('fake/containers.json', JSON.stringify({ containers: [{ ...exited, id: 'older' }] }));
  node.write('fake/inspect/newer', JSON.stringify({ status: { exitCode: 2, reason: 'Error' } }));
  node.write('fake/die', 'curl() { sed -i s/older/newer/ "$CPR_ROOT/fake/containers.json"; return 7; }');
  const { containers, lastExit } = await run(node, 'observe-etcd.sh');
  assert.match(containers!, /older/);
  assert.equal(lastExit, '2 Error');
});
