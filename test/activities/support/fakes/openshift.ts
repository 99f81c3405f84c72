import type { NodeTransport } from '../../../../activities/connections/node/transport.ts';
import { clientCertificatePath, nodeCommonName } from '../../../../domain/cluster/kubelet/names.ts';
import { certificate } from '../certificates.ts';
import { healthyOutput, stubTransport } from '../stub-transport.ts';
import { type FakeCall, type FakeResponse, refused } from './api.ts';
import { nodeServer } from './node.ts';
import { table } from './tables.ts';

/** API responses for a healthy OpenShift cluster with three masters and two worker nodes. */

export const masters = ['master-0', 'master-1', 'master-2'];
export const workers = ['worker-0', 'worker-1'];
const config = '/apis/config.openshift.io/v1';
const machineApi = '/apis/machine.openshift.io/v1beta1/namespaces/openshift-machine-api';

export const operatorColumns = 'Name Version Available Progressing Degraded Since';
export const nodeColumns = 'Name Status Roles Age Version';
export const requestColumns = 'Name Age SignerName Requestor RequestedDuration Condition';

const tables: Record<string, () => FakeResponse> = {
  '/api/v1/nodes': () =>
    table(
      nodeColumns,
      ...masters.map((name) => [name, 'Ready', 'control-plane,master', '90d', 'v1.29.6']),
      ...workers.map((name) => [name, 'Ready', 'worker', '90d', 'v1.29.6']),
    ),
  '/apis/certificates.k8s.io/v1/certificatesigningrequests': () =>
    table(requestColumns, [
      'csr-7',
      '5m',
      'kubernetes.io/kubelet-serving',
      nodeCommonName('worker-0'),
      null,
      'Approved,Issued',
    ]),
  '/apis/apiregistration.k8s.io/v1/apiservices': () =>
    table('Name Service Available Age', ['v1.apps', 'Local', 'True', '90d']),
  [`${config}/clusteroperators`]: () =>
    table(
      operatorColumns,
      ...['etcd', 'dns', 'monitoring'].map((name) => [name, '4.16.21', 'True', 'False', 'False', '5d']),
    ),
  [`${config}/clusterversions/version`]: () =>
    table('Name Version Available Progressing Since Status', [
      'version',
      '4.16.21',
      'True',
      'False',
      '5d',
      'Cluster version is 4.16.21',
    ]),
  '/apis/machineconfiguration.openshift.io/v1/machineconfigpools': () =>
    table(
      'Name Config Updated Updating Degraded',
      ...['master', 'worker'].map((name) => [name, `rendered-${name}`, 'True', 'False', 'False']),
    ),
  '/apis/metal3.io/v1alpha1/namespaces/openshift-machine-api/baremetalhosts': () =>
    table('Name State Consumer Online Error', ['master-0', 'externally provisioned', 'x', 'true', '']),
};

const objects: Record<string, () => unknown> = {
  '/version': () => ({ gitVersion: 'v1.29.6' }),
  '/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases': () => ({
    items: [...masters, ...workers].map(lease),
  }),
  '/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-controller-manager': () =>
    lease('master-0_1'),
  '/apis/coordination.k8s.io/v1/namespaces/openshift-kube-scheduler/leases/kube-scheduler': () =>
    lease('master-0_2'),
  '/apis/operator.openshift.io/v1/etcds/cluster': () => ({
    spec: {},
    status: { latestAvailableRevision: 7 },
  }),
  '/apis/certificates.k8s.io/v1/certificatesigningrequests': () => ({ items: [] }),
  [`${machineApi}/machinehealthchecks`]: () => ({
    items: [{ metadata: { name: 'masters', namespace: 'openshift-machine-api' } }],
  }),
};

function lease(holderIdentity: string) {
  const spec = { holderIdentity, renewTime: new Date().toISOString(), leaseDurationSeconds: 40 };
  // A node's Lease has the name of the node.
  return { metadata: { name: holderIdentity }, spec };
}

/** `change` overrides individual responses. */
export function openshift(change: (call: FakeCall) => FakeResponse | undefined = () => undefined) {
  return (call: FakeCall): FakeResponse => {
    const { path, query, asTable } = call;
    const changed = change(call);
    if (changed !== undefined) return changed;
    if (path === '/api/v1/pods' && asTable) return mirrorPods(query.get('fieldSelector') ?? '');
    if (asTable && tables[path]) return tables[path]();
    if (objects[path]) return { body: objects[path]() };
    return refused(404, 'the server could not find the requested resource');
  };
}

function mirrorPods(fieldSelector: string): FakeResponse {
  const node = /^spec.nodeName=(.+),spec.serviceAccountName=$/.exec(fieldSelector)?.[1] ?? '';
  const metadata = {
    name: `etcd-${node}`,
    namespace: 'openshift-etcd',
    annotations: { 'kubernetes.io/config.mirror': 'abc' },
  };
  const columnDefinitions = ['Name', 'Ready', 'Status'].map((name) => ({ name }));
  const cells = [metadata.name, '4/4', 'Running'];
  return { body: { kind: 'Table', columnDefinitions, rows: [{ cells, object: { metadata } }] } };
}

/** Masters with a healthy kubelet, API server and etcd member. Also records each observed node. */
export function healthyMasters(change: Record<string, string> = {}): {
  transport: NodeTransport;
  observedNodes: string[];
} {
  const observedNodes: string[] = [];
  const transport = stubTransport(async ({ node, script }) => {
    if (script === 'observe-host.sh') throw new Error('this fake has no host state');
    observedNodes.push(node);
    const own = await certificate(`O=system:nodes, CN=${nodeCommonName(node)}`);
    return healthyOutput({
      nodeName: node,
      nodeTime: new Date().toISOString(),
      'identity.accepted': 'yes',
      'identity.detail': 'yes',
      'identity.username': nodeCommonName(node),
      certState: 'present',
      certLink: 'kubelet-client-1.pem',
      certPem: own.pem,
      'manifest.0.file': 'etcd-pod.yaml',
      'manifest.0.sha256': 'c'.repeat(64),
      'manifest.0.changed': '1763800000',
      'manifest.0.body': 'metadata: {name: etcd, namespace: openshift-etcd}',
      pods: JSON.stringify([
        { namespace: 'openshift-etcd', name: `etcd-${node}`, state: 'SANDBOX_READY', hash: 'abc' },
      ]),
      'kubeconfig.state': 'present',
      'kubeconfig.sha256': 'a'.repeat(64),
      'kubeconfig.server': nodeServer,
      'kubeconfig.caSha256': 'b'.repeat(64),
      'kubeconfig.certificatePath': clientCertificatePath,
      'kubeconfig.keyPath': clientCertificatePath,
      ...change,
    });
  });
  return { transport, observedNodes };
}
