import assert from 'node:assert/strict';
import { generateKeyPairSync } from 'node:crypto';
import { uptime } from 'node:os';
import { describe, it, type TestContext } from 'node:test';
import { withOtherMaster } from '../../../../../activities/cluster/host/changes/other-master.ts';
import { known, valueOf } from '../../../../../domain/cluster/reading.ts';
import { storingReleases, unpackStored } from '../../../../support/stored.ts';
import {
  apiManifest,
  kubeletConfig,
  manifestOf,
  recordDirectory,
  recordedMaster,
} from '../../../support/fakes/recorded-master.ts';

async function recorded(t: TestContext, files: Record<string, string> = {}) {
  const node = await recordedMaster(t);
  for (const [path, content] of Object.entries(files)) node.write(path, content);
  node.reload();
  node.restart();
  assert.equal((await node.check()).recordError, undefined);
  return node;
}

const dropIn = 'etc/systemd/system/kubelet.service.d/20-extra.conf';
const newKey = () => generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' });
const encryption = (...keys: string[]) =>
  `resources:\n- resources: [secrets]\n  providers:\n  - aescbc:\n      keys:\n${keys.map((key) => `      - {name: ${key}, secret: ${key.padEnd(43, 'A')}=}\n`).join('')}`;

describe('the last known good configuration', { concurrency: 2 }, () => {
  it('takes a file only after a process has run with it, whatever its modification time', async (t) => {
    const node = await recorded(t);
    node.restart();
    node.sh(`echo 'maxPods: 5' >new; touch -d 2001-01-01 new; mv new ${kubeletConfig}`);
    await node.check();
    const { files } = await node.diagnose();
    assert.deepEqual(
      files.map(({ diff, readBy, rollbackBlocker }) => [diff, readBy, rollbackBlocker]),
      [[['-maxPods: 110', '+maxPods: 5'], ['kubelet'], undefined]],
    );
    assert.equal(node.read(files[0]!.baseline!.copy!), 'maxPods: 110\n');

    const before = node.generations();
    node.restart();
    node.sh('mv bin/date later');
    node.program('bin/date', `stat -c %Z "$CPR_ROOT/${kubeletConfig}"`);
    await node.check();
    assert.deepEqual(node.generations(), before, 'the process has only just started');
    node.sh('mv later bin/date');
    await node.check();
    assert.deepEqual((await node.diagnose()).files, []);
  });

  it('starts no process for the record if nothing restarted', async (t) => {
    const node = await recorded(t);
    node.write('fake/die', '[ "$0" != bash ] || { exec 20>"$CPR_ROOT/trace"; BASH_XTRACEFD=20; set -x; }');
    await node.check();
    const [trace = ''] = /record::update.*record-error/s.exec(node.read('trace')) ?? [];
    const commands = new Set(trace.match(/(?<=^\++ )[a-z\d]+(?= )/gm));
    assert.deepEqual(commands, new Set(['local', 'read', 'for', 'return']));
  });

  it('takes neither a drop-in that was loaded after the start, nor a manifest that has a second copy', async (t) => {
    const node = await recorded(t);
    node.write(dropIn, '[Service]\n');
    node.write(`${apiManifest}.bak`, node.read(apiManifest));
    node.write(
      apiManifest,
      manifestOf('kube-apiserver', ['--v=2', '--client-ca-file=/etc/kubernetes/kubeconfig']),
    );
    node.restart();
    node.reload();
    await node.check();
    const { files } = await node.diagnose();
    assert.deepEqual(
      files
        .filter(({ baseline }) => baseline)
        .map(({ path, change, readBy }) => `${change} ${path} ${readBy.join()}`),
      [
        `modified /${apiManifest} kube-apiserver`,
        `added /${apiManifest}.bak kube-apiserver`,
        `added /${dropIn} kubelet`,
      ],
    );
  });

  it('keeps a file whose removal is pending, and the version that ran with it', async (t) => {
    const node = await recorded(t, { [dropIn]: '[Service]\n' });
    node.restart();
    node.remove(dropIn);
    node.program('bin/kubelet', 'echo Kubernetes v1.34.0');
    node.sh(`echo 'maxPods: 1' >linked; ln -sf $PWD/linked ${kubeletConfig}`);
    await node.check();
    assert.partialDeepStrictEqual((await node.diagnose()).files, [
      { change: 'removed', rollbackBlocker: 'the kubelet has changed from v1.33.1 to v1.34.0' },
      { change: 'modified', isSymbolicLink: true },
    ]);
  });

  it('reports damage, replaces a damaged record, and keeps five generations', async (t) => {
    const node = await recorded(t);
    node.sh(
      `cd ${recordDirectory}; sed -i s/110/111/ files/*; touch files/unused generation-00000000-{1..7}`,
    );
    assert.deepEqual((await node.diagnose()).record, {
      state: 'damaged',
      why: `the copy of /${kubeletConfig} is missing or altered`,
    });
    await node.check();
    assert.partialDeepStrictEqual((await node.diagnose()).record, {
      generation: '2',
      facts: { addresses: ['10.0.0.12'] },
    });
    assert.deepEqual([node.generations().length, node.has(`${recordDirectory}/files/unused`)], [5, false]);
    node.sh(`sed -i 1d ${recordDirectory}/generation-00000002-*`);
    assert.equal((await node.diagnose()).record.state, 'damaged');
  });

  it('leaves the record as it was if the disk fills up, or its directory is a link', async (t) => {
    const node = await recorded(t);
    const before = node.sh(`ls -R ${recordDirectory}`);
    node.write(kubeletConfig, 'maxPods: 5\n');
    node.restart();
    node.program('bin/cp', ': >"${!#}"; echo "cp: No space left on device" >&2; exit 1');
    assert.match((await node.check()).recordError ?? '', /No space left/);
    node.sh(`rm bin/cp; mv ${recordDirectory} elsewhere; ln -s $PWD/elsewhere ${recordDirectory}`);
    assert.match((await node.check()).recordError ?? '', /not a private directory/);
    assert.equal(node.sh(`ls -R ${recordDirectory}`), before);
  });

  it('is not written during a failure or a recovery, and only once by concurrent checks', async (t) => {
    const node = await recordedMaster(t);
    node.restart();
    node.remove('fake/http-10257');
    await node.check();
    node.write('fake/http-10257', 'ok');
    node.write('run/control-plane-recovery/cluster-lock', `worker id ${Math.floor(uptime())} a run\n`);
    await node.check();
    assert.equal(node.has(recordDirectory), false);
    node.remove('run/control-plane-recovery/cluster-lock');
    const hosts = await Promise.all([node.check(), node.check()]);
    assert.deepEqual([node.generations().length, hosts.filter(({ recordError }) => recordError)], [1, []]);
  });

  it('checks secret files without sending them', async (t) => {
    const flags = [
      '--encryption-provider-config=/etc/enc',
      '--service-account-signing-key-file=/etc/signer',
      '--token-auth-file=/etc/tokens',
    ];
    const node = await recorded(t, {
      [apiManifest]: manifestOf('kube-apiserver', flags),
      'etc/enc': encryption('hunter1'),
      'etc/signer': newKey(),
      'etc/tokens': 'hunter1,a,1',
    });
    node.write('etc/enc', encryption('hunter2', 'hunter1'));
    node.write('etc/signer', newKey());
    node.write('etc/tokens', 'hunter2,a,1');
    node.write('etc/kubernetes/manifests/misplaced', 'kind: Config\ntoken: hunter3\n');
    const run = t.mock.method(node.transport, 'run');
    const { files } = await node.diagnose();
    assert.doesNotMatch(
      JSON.stringify(await run.mock.calls[0]!.result, (key, value: unknown) =>
        key.startsWith('config.') ? '' : value,
      ),
      /hunter|PRIVATE/,
    );
    assert.deepEqual(
      files.map(({ diff, rollbackBlocker }) => diff ?? rollbackBlocker),
      [
        'it would remove an encryption key that may have been used',
        'its content could not be checked',
        'it would undo the rotation of a signing key',
        'it may depend on /etc/signer, which cannot be restored',
      ],
    );
    node.write('etc/enc', encryption('hunter1').replace('  providers', 'providers'));
    const [broken] = (await node.diagnose()).files;
    assert.deepEqual([broken?.path, broken?.rollbackBlocker], ['/etc/enc', undefined]);
  });

  it('shows a change on OpenShift, but allows no rollback', async (t) => {
    const node = await recordedMaster(t, 'openshift');
    node.write(kubeletConfig, '{"maxPods":250,"kind":"KubeletConfiguration"}');
    node.restart();
    await node.check();
    node.sh(`sed -i s/250/-1/ ${kubeletConfig}`);
    assert.partialDeepStrictEqual((await node.diagnose()).files, [
      { diff: ['-maxPods: 250', '+maxPods: -1'], rollbackBlocker: 'an operator owns the file' },
    ]);
    assert.doesNotMatch(node.sh(`cat ${recordDirectory}/generation-*`), /kubeconfig/);
  });

  it("falls back to kubeadm's backup, and then to a healthy master", async (t) => {
    const [node, other] = await Promise.all([recordedMaster(t), recordedMaster(t)]);
    const backups = 'etc/kubernetes/tmp/kubeadm-backup-manifests-2020-01-01-00-00-00';
    node.write(`${backups}/kube-apiserver.yaml`, manifestOf('kube-apiserver', ['--v=1'], 'v1.32.0'));
    // Without a certificate, no file counts as part of the installation.
    node.sh(`chmod 700 ${backups}; rm var/lib/kubelet/pki/*`);
    node.write(kubeletConfig, 'address: 10.0.0.1\nmaxPods: 5\n');
    other.write(kubeletConfig, 'address: 10.0.0.12\nmaxPods: 110\n');
    const { observed } = await node.diagnose();
    const { changes: _, ...healthy } = observed.host;
    const [compared] = withOtherMaster(
      [
        { name: 'master-0', address: '10.0.0.1', host: Promise.resolve(known(observed, '')) },
        {
          name: 'master-1',
          address: '10.0.0.12',
          host: Promise.resolve(known({ ...observed, host: healthy }, '')),
        },
      ],
      other.transport,
      t.signal,
    );
    const [manifest, config] = valueOf(await compared)!.host.changes!.files;
    assert.match(manifest?.rollbackBlocker ?? '', /kubeadm upgrade/);
    assert.deepEqual([config?.diff, config?.baseline?.node], [['-maxPods: 110', '+maxPods: 5'], 'master-1']);
  });
});

// A copy counts only if it has the owner that was recorded.
const unlessRoot = process.getuid?.() !== 0 && 'Only root can unpack a configuration record.';

for (const release of storingReleases)
  it(
    `the record that release ${release} wrote is the baseline of a diagnosis`,
    { skip: unlessRoot },
    async (t) => {
      const node = await recordedMaster(t);
      await unpackStored(release, 'master', node.root);
      const { record, files } = await node.diagnose();
      assert.partialDeepStrictEqual(record, { state: 'present' });
      const { baseline, diff } = files.find(({ path }) => path === `/${kubeletConfig}`)!;
      assert.equal(baseline?.origin, 'record');
      assert.match(node.read(baseline.copy!), /kind: KubeletConfiguration/);
      assert.ok(diff?.includes('+maxPods: 110'));
    },
  );
