import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Metadata } from '../../cluster/api/objects.ts';

const SCRIPT = join(import.meta.dirname, 'operator-pod.sh');

/** OpenShift's tolerations for an operator that runs on the masters. */
export const TOLERATIONS = [
  { key: 'node-role.kubernetes.io/master', operator: 'Exists', effect: 'NoSchedule' },
  { key: 'node.kubernetes.io/unreachable', operator: 'Exists', effect: 'NoExecute', tolerationSeconds: 120 },
  { key: 'node.kubernetes.io/not-ready', operator: 'Exists', effect: 'NoExecute', tolerationSeconds: 120 },
];

/** The operator's deployment, which exists only to produce its log, because the stand-in runs outside the cluster. */
export function operatorDeployment(namespace: string, image: string): object {
  const metadata = { name: 'etcd-operator', namespace, labels: { app: 'etcd-operator' } };
  return masterDeployment(metadata, {
    hostNetwork: true,
    tolerations: TOLERATIONS,
    containers: [
      {
        name: 'etcd-operator',
        image,
        imagePullPolicy: 'IfNotPresent',
        command: ['/bin/sh', '-c', readFileSync(SCRIPT, 'utf8')],
        resources: { requests: { cpu: '10m', memory: '10Mi' } },
        volumeMounts: [{ name: 'manifests', mountPath: '/manifests', readOnly: true }],
      },
    ],
    volumes: [{ name: 'manifests', hostPath: { path: '/etc/kubernetes/manifests' } }],
  });
}

/** As in OpenShift: one pod that can be scheduled on any master, and is deleted before it is replaced. */
export function masterDeployment(metadata: Metadata, podSpec: object): object {
  const { labels } = metadata;
  const spec = {
    automountServiceAccountToken: false,
    terminationGracePeriodSeconds: 3,
    nodeSelector: { 'node-role.kubernetes.io/master': '' },
    ...podSpec,
  };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata,
    spec: {
      replicas: 1,
      strategy: { type: 'Recreate' },
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec },
    },
  };
}
