import { readFileSync } from 'node:fs';
import { join } from 'node:path';

const SCRIPT = join(import.meta.dirname, 'operator-pod.sh');
const LABELS = { app: 'etcd-operator' };

/**
 * The operator's deployment, which exists only to produce its log, because the stand-in runs outside the cluster.
 * As in OpenShift, the pod can be scheduled on any master.
 */
export function operatorDeployment(namespace: string, image: string): object {
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: 'etcd-operator', namespace, labels: LABELS },
    spec: {
      replicas: 1,
      strategy: { type: 'Recreate' },
      selector: { matchLabels: LABELS },
      template: {
        metadata: { labels: LABELS },
        spec: {
          hostNetwork: true,
          automountServiceAccountToken: false,
          terminationGracePeriodSeconds: 3,
          nodeSelector: { 'node-role.kubernetes.io/master': '' },
          tolerations: [
            { key: 'node-role.kubernetes.io/master', operator: 'Exists', effect: 'NoSchedule' },
            {
              key: 'node.kubernetes.io/unreachable',
              operator: 'Exists',
              effect: 'NoExecute',
              tolerationSeconds: 120,
            },
            {
              key: 'node.kubernetes.io/not-ready',
              operator: 'Exists',
              effect: 'NoExecute',
              tolerationSeconds: 120,
            },
          ],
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
        },
      },
    },
  };
}
