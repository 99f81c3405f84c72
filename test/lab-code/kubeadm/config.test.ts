import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { parseAllDocuments } from 'yaml';
import { makeSigner } from '../../../lab/cluster/certificates/issue.ts';
import { initConfig, joinConfig, signingConfig } from '../../../lab/kubeadm/config.ts';
import { labSettings, MASTERS } from '../../../lab/settings.ts';

const settings = labSettings({ CPR_LAB_SUBNET: '10.1.2' });
const variant = { kubernetesVersion: 'v1.34.3' };

function documentOf(text: string, kind: string): Record<string, unknown> {
  const documents = parseAllDocuments(text).map((document) => document.toJS() as Record<string, unknown>);
  return documents.find((document) => document['kind'] === kind) ?? assert.fail(`no ${kind}`);
}

function init(masters: readonly string[], changes: object = {}): string {
  return initConfig({ settings, masters, etcdVersion: '3.6.5', ...variant, ...changes }, 'systemd', 'ab');
}

test('only a cluster with several masters has a control plane endpoint', () => {
  assert.equal(documentOf(init(MASTERS), 'ClusterConfiguration')['controlPlaneEndpoint'], '10.1.2.14:6443');
  assert.equal(documentOf(init(['master-0']), 'ClusterConfiguration')['controlPlaneEndpoint'], undefined);
});

test('every cluster configuration has a version, so that kubeadm does not ask the internet', () => {
  for (const text of [init(MASTERS), signingConfig(variant, 30)])
    assert.equal(documentOf(text, 'ClusterConfiguration')['kubernetesVersion'], 'v1.34.3');
});

test("the kubelet uses the host's cgroup driver", () => {
  assert.equal(documentOf(init(MASTERS), 'KubeletConfiguration')['cgroupDriver'], 'systemd');
});

test('a joining node pins the public key of the CA, and only a master gets the key', async () => {
  const { cert: ca, certificate } = await makeSigner('kubernetes', 'RSA');
  const der = Buffer.from(certificate.publicKey.rawData);
  const input = { apiUrl: 'https://10.1.2.14:6443', ca, token: 'a.b' };
  const worker = documentOf(joinConfig(variant, input), 'JoinConfiguration');
  assert.deepEqual(worker['discovery'], {
    bootstrapToken: {
      apiServerEndpoint: '10.1.2.14:6443',
      token: 'a.b',
      caCertHashes: [`sha256:${createHash('sha256').update(der).digest('hex')}`],
    },
  });
  assert.equal(worker['controlPlane'], undefined);
  const master = documentOf(joinConfig(variant, { ...input, certificateKey: 'ab' }), 'JoinConfiguration');
  assert.deepEqual(master['controlPlane'], { certificateKey: 'ab' });
});

test('kubeadm 1.29 gets only v1beta3, and the tag of the etcd image that the lab has', () => {
  const old = { kubernetesVersion: 'v1.29.4', etcdVersion: '3.5.16' };
  const text = init(MASTERS, old) + signingConfig(old, 30);
  assert.doesNotMatch(text, /v1beta4|disabled|certificateValidityPeriod/);
  assert.match(text, /imageTag: 3\.5\.16-0.*audit-log-path: /s);
});
