import assert from 'node:assert/strict';
import { connect } from 'node:net';
import { test } from 'node:test';
import { readInstallation } from '../../../activities/cluster/platform/read-installation.ts';
import { withApi } from '../../../activities/connections/api/cluster-api.ts';
import { chooseAddresses, readChangedApiPorts } from '../../../client/setup/cluster/inspect.ts';
import { identifyPlatform } from '../../../client/setup/cluster/platform.ts';
import { withEntry } from '../../../client/setup/inventory/entry.ts';
import { known } from '../../../domain/cluster/reading.ts';
import { detectFencing } from '../../../domain/platform/detect.ts';
import { fakeApi } from '../../activities/support/fakes/api.ts';
import { clusterWith } from '../../activities/support/fakes/node.ts';

const accessTo = (kubeconfig: string) => ({ cluster: clusterWith('a', kubeconfig), transport: {} });

test('a dual-stack master gets its primary address, but two of one family are refused', () => {
  assert.deepEqual(chooseAddresses({ a: ['2001:db8::1', '192.0.2.1'] }), { a: '2001:db8::1' });
  assert.throws(() => chooseAddresses({ a: ['192.0.2.1', '192.0.2.2'] }), /several internal addresses/);
});

test('the API ports that differ from the inventory are read from the mirror pods', async (t) => {
  const items = Object.entries({ a: '[2001:db8::1]:8443', b: '192.0.2.2:6443', c: '192.0.2.3:6443' }).map(
    ([node, endpoint]) => ({
      metadata: {
        namespace: 'kube-system',
        name: `kube-apiserver-${node}`,
        annotations: { 'kubeadm.kubernetes.io/kube-apiserver.advertise-address.endpoint': endpoint },
      },
    }),
  );
  const { kubeconfig } = await fakeApi(t, () => ({ body: { items } }));
  const ports = await withApi(accessTo(kubeconfig), (api) =>
    readChangedApiPorts(api, { masters: { c: { apiPort: 443 } } }),
  );
  assert.deepEqual(ports, { a: 8443, c: 6443 });
});

const write = (before: Buffer | undefined, apiPorts: Record<string, number>) =>
  withEntry('/clusters.yaml', before, 'prod', {
    api: { kubeconfig: 'k' },
    ssh: {},
    masters: { a: '192.0.2.1' },
    apiPorts,
  });

test('an API port is added to an existing entry, kept and changed', () => {
  const added = write(write(undefined, {}), { a: 8443 });
  assert.match(String(added), /apiPort: 8443/);
  assert.equal(write(added, {}), undefined);
  assert.match(String(write(added, { a: 443 })), /apiPort: 443/);
});

test('the route through a master uses its API port', async (t) => {
  const { kubeconfig } = await fakeApi(t, () => 'cut');
  const ports = new Set<number>();
  const dial = (_: string, port: number) => {
    ports.add(port);
    return connect(`${kubeconfig}.missing`);
  };
  const cluster = {
    ...clusterWith('a', kubeconfig),
    masters: { a: { address: '192.0.2.1', apiPort: 8443 } },
  };
  await assert.rejects(withApi({ cluster, transport: { dial } }, (api) => api.get('/version')));
  assert.deepEqual([...ports], [8443]);
});

test('setup refuses two nodes with fencing', async (t) => {
  const labels = { 'node-role.kubernetes.io/master': '', 'node.openshift.io/os_id': 'rhel' };
  const items = ['a', 'b'].map((name) => ({ metadata: { name, labels } }));
  const { kubeconfig } = await fakeApi(t, ({ path }) => ({
    body: path.endsWith('/nodes')
      ? { items }
      : { items: [], status: { controlPlaneTopology: 'DualReplica' } },
  }));
  await assert.rejects(withApi(accessTo(kubeconfig), identifyPlatform), {
    kind: 'refused',
    message: /with fencing/,
  });
});

test('two masters in an inventory are checked for fencing, although their files are recognized', async () => {
  const cluster = {
    ...clusterWith('a'),
    masters: { a: { address: '192.0.2.1' }, b: { address: '192.0.2.2' } },
  };
  const masters = [{ name: 'a', node: known({ isRecognized: true, images: [] }, 'ssh') }];
  const mismatch = detectFencing('DualReplica', 'GET');
  assert.deepEqual(await readInstallation({ cluster }, masters, () => Promise.resolve(mismatch)), {
    installation: { mismatch },
  });
});
