import { IDLE } from '../../cluster/static-pods/pod.ts';
import type { Operand } from '../rules/types.ts';

/** Ready only while the node's etcd responds, so that the disruption budget below limits drains. */
export function guardPod({ node, podIp }: Operand, image: string): object {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: `etcd-guard-${node}`, namespace: 'openshift-etcd', labels: { app: 'guard' } },
    spec: {
      nodeName: node,
      serviceAccountName: 'guard-sa',
      automountServiceAccountToken: false,
      priorityClassName: 'system-cluster-critical',
      terminationGracePeriodSeconds: 3,
      tolerations: [{ operator: 'Exists' }],
      containers: [
        {
          name: 'guard',
          image,
          imagePullPolicy: 'IfNotPresent',
          command: IDLE,
          readinessProbe: {
            httpGet: { host: podIp, port: 9980, path: 'readyz', scheme: 'HTTPS' },
            periodSeconds: 5,
            timeoutSeconds: 5,
            failureThreshold: 3,
          },
          resources: { requests: { cpu: '10m', memory: '5Mi' } },
        },
      ],
    },
  };
}

/** minAvailable: one fewer than there are masters. */
export function guardBudget(masters: number): object {
  return {
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata: { name: 'etcd-guard-pdb', namespace: 'openshift-etcd' },
    spec: { minAvailable: masters - 1, selector: { matchLabels: { app: 'guard' } } },
  };
}
