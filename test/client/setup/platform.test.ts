import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { connectAsAdmin } from '../../../client/setup/cluster/admin.ts';
import { identifyPlatform } from '../../../client/setup/cluster/platform.ts';
import { fakeApi, refused } from '../../activities/support/fakes/api.ts';

interface Cluster {
  gitVersion?: string;
  node?: object;
  apiServerAnnotations?: object;
  /** The path of one more object that exists. */
  has?: string;
}

async function identify(
  t: TestContext,
  { gitVersion = 'v1.34.3', node, apiServerAnnotations, has }: Cluster,
) {
  const annotations = { 'kubernetes.io/config.mirror': 'hash', ...apiServerAnnotations };
  const pod = { metadata: { namespace: 'kube-system', name: 'kube-apiserver-a', annotations } };
  const { kubeconfig } = await fakeApi(t, ({ path }) => {
    if (path === '/version') return { body: { gitVersion } };
    if (path === '/api/v1/nodes') return { body: { items: node ? [node] : [] } };
    if (path === '/api/v1/pods') return { body: { items: apiServerAnnotations ? [pod] : [] } };
    return path === has ? { body: {} } : refused(404, 'not found');
  });
  const { api } = await connectAsAdmin({ kubeconfig, env: {}, signal: t.signal });
  t.after(() => api.close());
  return identifyPlatform(api);
}

const kubeadmConfig = '/api/v1/namespaces/kube-system/configmaps/kubeadm-config';
const etcdNamespace = '/api/v1/namespaces/openshift-etcd';

describe('the platform that setup finds', { concurrency: 2 }, () => {
  const supported: [string, string, Cluster][] = [
    [
      'kubeadm',
      'its annotation',
      { apiServerAnnotations: { 'kubeadm.kubernetes.io/kube-apiserver.advertise-address.endpoint': '' } },
    ],
    [
      'kubeadm',
      'its ConfigMap, if the manifest was rewritten',
      { apiServerAnnotations: {}, has: kubeadmConfig },
    ],
    ['openshift', 'its namespace, even without operators', { has: etcdNamespace }],
  ];
  for (const [platform, by, cluster] of supported)
    it(`is ${platform} by ${by}`, async (t) => assert.equal(await identify(t, cluster), platform));

  const unsupported: [RegExp, Cluster][] = [
    [/runs k3s/, { gitVersion: 'v1.33.4+k3s1', has: kubeadmConfig }],
    [/runs Talos/, { node: { status: { nodeInfo: { osImage: 'Talos (v1.9.5)' } } } }],
    [/runs AKS/, { node: { metadata: { labels: { 'kubernetes.azure.com/cluster': 'a' } } } }],
    [
      /runs a hosted/,
      { node: { metadata: { labels: { 'hypershift.openshift.io/nodePool': 'a' } } }, has: etcdNamespace },
    ],
    [/runs an unknown/, {}],
  ];
  for (const [message, cluster] of unsupported)
    it(`is refused if the cluster ${message.source}`, (t) =>
      assert.rejects(identify(t, cluster), { kind: 'refused', message }));
});
