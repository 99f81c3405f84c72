import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseManifests } from '../../../../activities/cluster/kubelet/parse/manifests.ts';

const script = ['/bin/sh', '-c', 'exec etcd --logger=zap'];
const cases: [string, object, number | undefined][] = [
  ["kubeadm's default", { command: ['etcd', '--name=a'] }, 2 * 1024 ** 3],
  [
    'the last flag',
    { command: ['etcd', '--quota-backend-bytes=1'], args: ['--quota-backend-bytes', '9'] },
    9,
  ],
  ["OpenShift's variable", { command: script, env: [{ name: 'ETCD_QUOTA_BACKEND_BYTES', value: '8' }] }, 8],
  ['disabled', { command: ['etcd', '--quota-backend-bytes=-1'] }, undefined],
  ['a configuration file', { command: ['etcd', '--config-file=/etc/etcd.yaml'] }, undefined],
  ['a wrapper script', { command: script }, undefined],
  ['an invalid container', { command: 7 }, undefined],
];

for (const [name, container, expected] of cases)
  test(`the quota in etcd's manifest: ${name}`, () => {
    const pod = { metadata: { name: 'etcd' }, spec: { containers: [{ name: 'etcd', ...container }] } };
    const values = { pods: '[]', 'manifest.0.file': 'etcd.yaml', 'manifest.0.body': JSON.stringify(pod) };
    const [manifest] = parseManifests(values).manifests;
    assert.deepEqual([manifest?.podName, manifest?.etcdQuotaBytes], ['etcd', expected]);
  });
