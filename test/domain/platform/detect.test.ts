import assert from 'node:assert/strict';
import { test } from 'node:test';
import { detectPlatform, type PlatformSigns, unknownDistribution } from '../../../domain/platform/detect.ts';

const node = (isMaster: boolean, keys: string[] = [], osImage = 'Ubuntu 24.04.1 LTS') => ({
  name: 'n',
  isMaster,
  osImage,
  keys,
});
const apiServer = (namespace: string, ...keys: string[]) => ({ namespace, name: 'kube-apiserver-n', keys });
const byKubeadm = apiServer('kube-system', 'kubeadm.kubernetes.io/kube-apiserver.advertise-address.endpoint');
const coreOs = 'node.openshift.io/os_id';

const clusters: [what: string, expected: string | undefined, signs: Partial<PlatformSigns>][] = [
  ['kubeadm', 'kubeadm', { apiServers: [byKubeadm] }],
  [
    'kubeadm with one hand-written manifest',
    'kubeadm',
    { apiServers: [apiServer('kube-system'), byKubeadm] },
  ],
  [
    'kubeadm with a Talos worker',
    'kubeadm',
    { apiServers: [byKubeadm], nodes: [node(false, [], 'Talos (v1.9.5)')] },
  ],
  ['EKS Anywhere', 'kubeadm', { version: 'v1.31.2-eks-7f9249a', apiServers: [byKubeadm] }],
  ['EKS Anywhere without mirror pods', undefined, { version: 'v1.31.2-eks-7f9249a' }],
  ['OpenShift', 'openshift', { apiServers: [apiServer('openshift-kube-apiserver')] }],
  ['OpenShift without mirror pods', 'openshift', { nodes: [node(true, [coreOs])] }],
  ['k3s', 'k3s', { version: 'v1.33.4+k3s1' }],
  ['RKE2', 'RKE2', { version: 'v1.33.4+rke2r1', apiServers: [apiServer('kube-system')] }],
  ['k0s', 'k0s', { version: 'v1.33.4+k0s', nodes: [] }],
  ['MicroK8s', 'MicroK8s', { nodes: [node(false, ['microk8s.io/cluster'])] }],
  ['Talos', 'Talos', { nodes: [node(true, [], 'Talos (v1.9.5)')], apiServers: [apiServer('kube-system')] }],
  ['EKS', 'EKS', { version: 'v1.31.2-eks-7f9249a', nodes: [node(false)] }],
  ['GKE', 'GKE', { version: 'v1.31.1-gke.2105000', nodes: [node(false)] }],
  ['AKS', 'AKS', { nodes: [node(false, ['kubernetes.azure.com/cluster'])] }],
  [
    'hosted OpenShift',
    'a hosted control plane',
    { nodes: [node(false, [coreOs, 'hypershift.openshift.io/nodePool'])] },
  ],
  ['another installer of static pods', unknownDistribution, { apiServers: [apiServer('kube-system')] }],
  ['a cluster that has lost its Nodes', undefined, { nodes: [] }],
];

for (const [what, expected, signs] of clusters) {
  test(`${what} is ${expected ?? 'not identified'}`, () => {
    const found = detectPlatform({ version: 'v1.34.3', nodes: [node(true)], apiServers: [], ...signs });
    assert.equal(found && (found.platformName ?? found.runs), expected);
    assert.notEqual(found?.evidence.length, 0);
  });
}
