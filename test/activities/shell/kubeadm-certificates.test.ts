import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { chmodSync, chownSync, readdirSync, renameSync, statSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { inspectCertificates } from '../../../activities/control-plane-certificates/inspect.ts';
import {
  backUpCertificates,
  renewKubeletCertificates,
  renewWithKubeadm,
} from '../../../activities/control-plane-certificates/renew.ts';
import { dayMs, endsBefore, signerOf } from '../../../domain/cluster/host/kubeadm-certificates.ts';
import { canUseConda, CONDA_KUBERNETES, ensureFromConda } from '../../../lab/binaries/conda.ts';
import { silentProgress } from '../../../lib/progress.ts';
import {
  type KubeadmMaster,
  kubeadmMaster,
  node,
  runDirectory,
  writeManifest,
} from '../control-plane-certificates/kubeadm-master.ts';

const skip =
  process.platform === 'linux' && process.getuid?.() === 0 && canUseConda()
    ? 'FAKETIME' in process.env && 'kubeadm ignores faketime.'
    : 'The real kubeadm needs root and micromamba on x86-64 Linux.';
const kubeadm = skip ? '' : join(await ensureFromConda({ progress: silentProgress() }), 'kubeadm');
const pki = 'etc/kubernetes/pki';

function master(t: TestContext, settings: object = {}): KubeadmMaster {
  const on = kubeadmMaster(t);
  symlinkSync(kubeadm, join(on.root, 'bin/kubeadm'));
  const apiVersion = 'kubeadm.k8s.io/v1beta4';
  const init = {
    localAPIEndpoint: { advertiseAddress: '198.51.100.7' },
    nodeRegistration: { name: node, criSocket: 'unix:///unused' },
  };
  const cluster = {
    kubernetesVersion: CONDA_KUBERNETES,
    encryptionAlgorithm: 'ECDSA-P256',
    certificateValidityPeriod: '-1m',
    apiServer: { certSANs: ['api.example.test', '*.example.test', '2001:db8::1'] },
    ...settings,
  };
  const documents = [
    { apiVersion, kind: 'InitConfiguration', ...init },
    { apiVersion, kind: 'ClusterConfiguration', ...cluster },
  ];
  on.write('init.yaml', documents.map((one) => JSON.stringify(one)).join('\n---\n'));
  for (const phase of ['certs', 'kubeconfig'])
    execFileSync(kubeadm, ['--rootfs', on.root, 'init', 'phase', phase, 'all', '--config', '/init.yaml'], {
      stdio: 'pipe',
    });
  return on;
}

function inputFor(certificates = Object.keys(signerOf)) {
  const masters = [{ node, certificates, kubelet: true }];
  return {
    cluster: 'fake',
    pins: { runId: 'r1', scripts: {}, masters, mode: 'urgent' as const, ownTokenExpired: false },
  };
}

async function renew({ access }: KubeadmMaster, input = inputFor()): Promise<boolean> {
  await backUpCertificates(access, input);
  return (await renewWithKubeadm(access, input)).changed;
}

async function inspect({ access }: KubeadmMaster) {
  const { seen } = (await inspectCertificates(access)).masters[0]!;
  assert.ok(seen.known, JSON.stringify(seen));
  return seen.value;
}

async function expired(on: KubeadmMaster): Promise<string[]> {
  const { certificates } = await inspect(on);
  const ending = certificates.filter((one) => endsBefore(one, Date.now() + 364 * dayMs));
  return ending.map(({ role = '' }) => role).toSorted();
}

const certificateIn = (on: KubeadmMaster, file: string) => new X509Certificate(on.read(`${file}.crt`));

describe('the renewal scripts with the real kubeadm and openssl', { skip }, () => {
  it('renews every expired certificate once, and keeps the names, algorithm, owner and old files', async (t) => {
    const on = master(t);
    assert.deepEqual(await expired(on), [...Object.keys(signerOf), 'kubelet'].toSorted());
    const [old, key] = [certificateIn(on, `${pki}/apiserver`), join(on.root, pki, 'etcd/server.key')];
    chownSync(key, 0, 1234);
    chmodSync(key, 0o640);
    assert.deepEqual([await renew(on), await renew(on)], [true, false]);
    assert.deepEqual(await expired(on), ['kubelet']);
    const renewed = certificateIn(on, `${pki}/apiserver`);
    assert.deepEqual(
      renewed.subjectAltName?.split(', ').toSorted(),
      old.subjectAltName?.split(', ').toSorted(),
    );
    assert.ok(renewed.checkPrivateKey(createPrivateKey(on.read(`${pki}/apiserver.key`))));
    assert.equal(renewed.publicKey.asymmetricKeyType, 'ec');
    assert.deepEqual([statSync(key).gid, statSync(key).mode & 0o777], [1234, 0o640]);
    assert.equal(certificateIn(on, `${runDirectory}/backup/${pki}/apiserver`).serialNumber, old.serialNumber);
    assert.deepEqual(readdirSync(join(on.root, runDirectory)).toSorted(), ['backup', 'installed']);
    assert.ok(!on.has(`${runDirectory}/backup/${pki}/ca.key`));
  });

  it('replaces a certificate that is embedded in kubelet.conf, and restarts the kubelet once', async (t) => {
    const on = master(t);
    await renew(on);
    for (const changed of [true, false])
      assert.equal((await renewKubeletCertificates(on.access, inputFor())).changed, changed);
    assert.deepEqual(await expired(on), []);
    assert.deepEqual(on.calls().filter((call) => call.startsWith('systemctl restart')).length, 1);
  });

  it('finds the certificates in another directory, and renews through a symlink', async (t) => {
    const on = master(t, { certificatesDir: '/srv/pki' });
    writeManifest(on, 'kube-apiserver', '--kubelet-client-certificate=/srv/pki/apiserver-kubelet-client.crt');
    renameSync(join(on.root, 'etc/kubernetes/admin.conf'), join(on.root, 'admin'));
    symlinkSync('../../admin', join(on.root, 'etc/kubernetes/admin.conf'));
    const before = on.read('admin');
    await renew(on);
    assert.deepEqual(await expired(on), ['kubelet']);
    assert.notEqual(on.read('admin'), before);
  });

  it('reports a CA without a key and a foreign certificate, and renews the others', async (t) => {
    const on = master(t);
    on.remove(`${pki}/etcd/ca.key`);
    on.write(`${pki}/apiserver.crt`, on.read(`${pki}/front-proxy-client.crt`));
    const { certificates } = await inspect(on);
    const signerFor = (wanted: string) => certificates.find(({ role }) => role === wanted)?.signedBy;
    assert.deepEqual(['etcd-peer', 'apiserver', 'admin.conf'].map(signerFor), [
      'CA without key',
      'another CA',
      'local CA',
    ]);
    await assert.rejects(renew(on), { type: 'PreconditionFailed', message: /etcd\/ca.key does not exist/ });
    await renew(on, inputFor(['admin.conf']));
    assert.equal((await expired(on)).length, 11);
  });

  it('changes nothing if kubeadm fails, or a file has changed since the backup', async (t) => {
    const on = master(t);
    on.write(`${pki}/front-proxy-ca.key`, 'damaged');
    await assert.rejects(renew(on), {
      type: 'NodeScriptFailed',
      message: /kubeadm certs renew failed: .*front-proxy/,
    });
    on.write('etc/kubernetes/scheduler.conf', `${on.read('etc/kubernetes/scheduler.conf')}\n`);
    await assert.rejects(renew(on), { type: 'PreconditionFailed', message: /scheduler.conf has changed/ });
    assert.equal((await expired(on)).length, 12);
  });

  it('finishes an installation that stopped between a certificate and its key', async (t) => {
    const on = master(t);
    on.write('bin/mv', '#!/bin/bash\ncase ${!#} in */etcd/peer.key) exit 1 ;; esac\nexec /usr/bin/mv "$@"\n');
    chmodSync(join(on.root, 'bin/mv'), 0o755);
    const matches = () =>
      certificateIn(on, `${pki}/etcd/peer`).checkPrivateKey(
        createPrivateKey(on.read(`${pki}/etcd/peer.key`)),
      );
    await assert.rejects(renew(on));
    assert.ok(!matches());
    on.remove('bin/mv');
    await renew(on);
    assert.ok(matches());
    assert.deepEqual(await expired(on), ['kubelet']);
  });

  it('returns no key, even from a file or kubeconfig field that holds one', async (t) => {
    const on = master(t);
    const [certificate, key] = [on.read(`${pki}/apiserver.crt`), on.read(`${pki}/apiserver.key`)];
    on.write(`${pki}/etcd/peer.crt`, key + certificate + key);
    on.write(`${pki}/etcd/server.crt`, `-----BEGIN CERTIFICATE-----\n${key}`);
    on.write('etc/kubernetes/admin.conf', `client-certificate-data: ${btoa(certificate + key)}\n`);
    for (const script of ['inspect-certificates.sh', 'observe-host.sh'] as const) {
      const { certificates = '' } = await on.transport.run({ node, script, runId: 'observe', args: [node] });
      assert.match(certificates, /role admin.conf.*\n-----BEGIN CERTIFICATE/);
      assert.ok(!certificates.includes(key.split('\n')[1]!) && !certificates.includes('PRIVATE'));
    }
  });
});
