import { create, remove } from '../../cluster/api/client.ts';
import type { PodObject } from '../../cluster/api/objects.ts';
import { IDLE } from '../../cluster/static-pods/pod.ts';
import type { Sync } from '../context.ts';
import { PODS } from '../objects.ts';
import { guardCondition } from '../rules/conditions.ts';
import type { Operand } from '../rules/types.ts';

/** GuardController: one guard pod per etcd pod, replaced when the etcd pod's address changes. */
export const syncGuards: Sync = async (view, { api, ownStatus, images }) => {
  ownStatus.report(guardCondition(view.masters, view.operands));
  for (const operand of view.operands) {
    const name = `etcd-guard-${operand.node}`;
    const guard = view.pods.find(({ metadata }) => metadata.name === name);
    if (operand.podIp === '' || guard?.metadata.deletionTimestamp) continue;
    if (!guard) await create(api, PODS, guardPod(operand, images.etcdImage));
    else if (probedHostOf(guard) !== operand.podIp) await remove(api, `${PODS}/${name}`);
  }
};

function probedHostOf({ spec }: PodObject): string | undefined {
  return spec.containers?.[0]?.readinessProbe?.httpGet?.host;
}

/** Ready only while the node's etcd responds, so that the disruption budget below limits drains. */
function guardPod({ node, podIp }: Operand, image: string): object {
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
