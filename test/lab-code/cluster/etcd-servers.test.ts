import assert from 'node:assert/strict';
import { test } from 'node:test';
import { staticPods } from '../../../lab/cluster/static-pods/manifests.ts';
import { addressOf, labSettings, MASTERS } from '../../../lab/settings.ts';
import { withAddresses } from '../../lab/support/etcd/servers.ts';

const settings = labSettings({});
const images = { hyperkubeImage: 'hyperkube', etcdImage: 'etcd' };
const manifest =
  staticPods({ settings, images, platform: 'main' }, 'master-1')['kube-apiserver-pod.yaml'] ?? '';
const etcd = MASTERS.map((node) => addressOf(settings, node));
const own = addressOf(settings, 'master-1');

test('an API server manifest with current etcd addresses is unchanged', () => {
  assert.equal(withAddresses(manifest, { own, etcd }), manifest);
});

test('after an address change, only the addresses in the API server manifest are updated', () => {
  const [first = '', , third = ''] = etcd;
  const moved = withAddresses(manifest, { own: '10.9.9.9', etcd: [first, '10.9.9.9', third] });
  assert.ok(
    moved.includes(
      `--etcd-servers=https://${first}:2379,https://10.9.9.9:2379,https://${third}:2379,https://localhost:2379`,
    ),
  );
  assert.ok(moved.includes('--advertise-address=10.9.9.9'));
  assert.equal(withAddresses(moved, { own, etcd }), manifest);
});
