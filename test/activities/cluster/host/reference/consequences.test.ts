import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { addFlag, compareWith, healthyFiles } from './recorded-master.ts';

const manifest = (name: string) => `/etc/kubernetes/manifests/${name}.yaml`;

describe('a signing key, if no pod shows which key last worked', () => {
  const cases: [component: string, from: string, to: string, needsChoice: boolean][] = [
    [
      'kube-apiserver',
      'signing-key-file=/etc/kubernetes/pki/sa.key',
      'signing-key-file=/etc/kubernetes/pki/ca.key',
      true,
    ],
    [
      'kube-apiserver',
      'signing-key-file=/etc/kubernetes/pki/sa.key',
      'signing-key-file=/etc/kubernetes/pki/xa.key',
      false,
    ],
    ['kube-apiserver', 'signing-key-file=', 'signng-key-file=', false],
    ['kube-controller-manager', 'pki/ca.key', 'pki/apiserver.key', true],
  ];
  for (const [component, from, to, needsChoice] of cases)
    it(`${needsChoice ? 'needs a' : 'needs no'} choice to revert ${to} in ${component}`, async () => {
      const path = manifest(component);
      const { items } = await compareWith({ [path]: healthyFiles.get(path)!.replace(from, to) }, () => '');
      const [difference, ...others] = items.filter((one) => one.path === path);
      assert.deepEqual([typeof difference?.correction, others], ['string', []]);
      assert.match(difference!.consequence ?? '', needsChoice ? /rotation of a signing key/ : /^$/);
    });
});

it("needs a choice to change the volume of etcd's WAL", async () => {
  const path = manifest('etcd');
  const healthy = healthyFiles.get(path)!.replace(...addFlag('--wal-dir=/etc/kubernetes/pki/etcd/wal'));
  const moved = healthy.replace(/( path: )\/etc\/kubernetes\/pki\/etcd$/m, '$1/mnt/fast');
  assert.notEqual(moved, healthy);
  const { items } = await compareWith({ [path]: moved });
  assert.match(items.find(({ setting }) => setting?.endsWith('hostPath.path'))!.consequence ?? '', /WAL/);
});
