import { IDLE } from '../../cluster/static-pods/pod.ts';

export const METAL3_NAMESPACE = 'openshift-machine-api';
export const METAL3 = `/apis/apps/v1/namespaces/${METAL3_NAMESPACE}/deployments`;

/** OpenShift's tolerations, plus the last one, which lets the lab schedule the pod on an unreachable node. */
const TOLERATIONS = [
  { key: 'node-role.kubernetes.io/master', operator: 'Exists', effect: 'NoSchedule' },
  { key: 'node.kubernetes.io/not-ready', operator: 'Exists', effect: 'NoExecute', tolerationSeconds: 120 },
  { key: 'node.kubernetes.io/unreachable', operator: 'Exists', effect: 'NoExecute', tolerationSeconds: 120 },
  { key: 'node.kubernetes.io/unreachable', operator: 'Exists', effect: 'NoSchedule' },
];

/** The deployment that cluster-baremetal-operator creates, but with an idle container. */
export function metal3Deployment(image: string): object {
  const labels = { app: 'metal3', 'k8s-app': 'metal3' };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: 'metal3', namespace: METAL3_NAMESPACE, labels },
    spec: {
      replicas: 1,
      strategy: { type: 'Recreate' },
      selector: { matchLabels: labels },
      template: {
        metadata: { labels },
        spec: {
          nodeSelector: { 'node-role.kubernetes.io/master': '' },
          automountServiceAccountToken: false,
          terminationGracePeriodSeconds: 3,
          tolerations: TOLERATIONS,
          containers: [
            {
              name: 'metal3-baremetal-operator',
              image,
              imagePullPolicy: 'IfNotPresent',
              command: IDLE,
            },
          ],
        },
      },
    },
  };
}
