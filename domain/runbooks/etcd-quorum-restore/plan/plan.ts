import { planSteps } from '../../../run/step.ts';
import type { QuorumActivityInput } from '../activities.ts';
import { quorumSteps } from '../steps/index.ts';
import { endsHealthy, type QuorumPlan, remainingAlarms } from './parameters.ts';
import { confirmations, lossText, warnings } from './text.ts';

export function planQuorumRestore(input: QuorumActivityInput, because: string): QuorumPlan {
  const { cluster, pins } = input;
  const isFullRecovery = endsHealthy(pins);
  return {
    runbook: 'EtcdQuorumRestore',
    cluster,
    target: cluster,
    because,
    votesAtLeast: 2,
    steps: planSteps(quorumSteps, input, cluster),
    proof:
      remainingAlarms(pins).length > 0
        ? ['etcd has a leader']
        : [
            'every API server lists the same objects as etcd',
            'controllers react to changes, and the kubelets renew their leases',
            'all members have the same cluster ID and data hash',
            ...(isFullRecovery
              ? ['three healthy voters, no alarms, a settled operator, and no override']
              : []),
            ...(isFullRecovery && pins.restore
              ? ['the ClusterOperators have settled; any Nodes that are not Ready are reported']
              : []),
          ],
    residualRisk: [
      lossText(pins),
      ...confirmations(pins),
      ...warnings(pins),
      ...(pins.restore ? afterRestore : []),
      'Until there are three voters, one more member failure or restart causes another outage.',
      'MachineHealthChecks cannot be paused while the API is down. Once it is back, they may replace a master that is not Ready.',
    ],
    pins,
  };
}

const afterRestore = [
  'Kubelets stop any pods that are not in the restored data. Volumes, machines and load balancers created or deleted after the restore point stay as they are.',
  'After older data is restored, operators reuse revision numbers. etcd pods are relabeled so that members still restart one at a time, which may require a kubelet restart. API servers may restart at the same time.',
  'The quarantine directories and the snapshot contain every Secret in the cluster, and remain until you delete them. Never start etcd with the old data again.',
];
