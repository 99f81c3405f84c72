import { stringify } from 'yaml';
import { BOOTSTRAPPER, BOOTSTRAPPER_NAMESPACE } from './certificates/cluster-pki.ts';

const NAMESPACES = [
  'openshift-etcd',
  'openshift-etcd-operator',
  'openshift-kube-apiserver',
  'openshift-kube-controller-manager',
  'openshift-kube-scheduler',
  BOOTSTRAPPER_NAMESPACE,
];

const RBAC = 'rbac.authorization.k8s.io';

/** Objects that the cluster needs in addition to the API server's defaults, as YAML for `kubectl apply`. */
export function clusterObjects(): string {
  const objects = [
    ...NAMESPACES.map((name) => ({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } })),
    {
      apiVersion: 'v1',
      kind: 'ServiceAccount',
      metadata: { name: BOOTSTRAPPER, namespace: BOOTSTRAPPER_NAMESPACE },
    },
    {
      apiVersion: 'v1',
      kind: 'Secret',
      type: 'kubernetes.io/service-account-token',
      metadata: {
        name: `${BOOTSTRAPPER}-token`,
        namespace: BOOTSTRAPPER_NAMESPACE,
        annotations: { 'kubernetes.io/service-account.name': BOOTSTRAPPER },
      },
    },
    // The bootstrapper can create and read CSRs, but they are not approved automatically.
    binding('system-bootstrap-node-bootstrapper', 'system:node-bootstrapper', {
      kind: 'ServiceAccount',
      name: BOOTSTRAPPER,
      namespace: BOOTSTRAPPER_NAMESPACE,
    }),
    // A node with a valid certificate may renew it.
    binding(
      'system-bootstrap-node-renewal',
      'system:certificates.k8s.io:certificatesigningrequests:selfnodeclient',
      { apiGroup: RBAC, kind: 'Group', name: 'system:nodes' },
    ),
    binding('kube-apiserver-to-kubelet', 'system:kubelet-api-admin', {
      apiGroup: RBAC,
      kind: 'User',
      name: 'system:kube-apiserver',
    }),
  ];
  return objects.map((object) => `---\n${stringify(object)}`).join('');
}

export function binding(name: string, role: string, subject: Record<string, string>): object {
  return {
    apiVersion: `${RBAC}/v1`,
    kind: 'ClusterRoleBinding',
    metadata: { name },
    roleRef: { apiGroup: RBAC, kind: 'ClusterRole', name: role },
    subjects: [subject],
  };
}
