import { planSteps } from '../../run/step.ts';
import type { QuorumCase } from '../stage.ts';
import { quorumSteps } from '../steps/index.ts';
import { endsHealthy, type QuorumPlan, remainingAlarms } from './pins.ts';
import { confirmations, lossText, warnings } from './words.ts';

export function planQuorumRestore(found: QuorumCase, because: string): QuorumPlan {
  const { cluster, pins } = found;
  const isWhole = endsHealthy(pins);
  return {
    runbook: 'EtcdQuorumRestore',
    cluster,
    target: cluster,
    because,
    votesAtLeast: 2,
    steps: planSteps(quorumSteps, found, cluster),
    proof:
      remainingAlarms(pins).length > 0
        ? ['etcd has a leader']
        : [
            'what each API server lists is what etcd holds',
            'a controller acts on a change, and the kubelets renew their leases',
            'the members are one cluster, by its id and by the hash of their data',
            ...(isWhole ? ['three healthy voters, no alarm, a settled operator, and no override'] : []),
            ...(isWhole && pins.restore
              ? ['the ClusterOperators have settled; Nodes that are not Ready are named']
              : []),
          ],
    residualRisk: [
      lossText(pins),
      ...confirmations(pins),
      ...warnings(pins),
      ...(pins.restore ? afterRestore : []),
      'Until there are three voters, one more failure or restart of a member is another outage.',
      'MachineHealthChecks cannot be paused without the API: once it is back, they may replace a master that is not Ready.',
    ],
    pins,
  };
}

const afterRestore = [
  'Kubelets stop the pods that the restored data does not have. Volumes, machines and load balancers that were made or deleted in the gap stay as they are.',
  'After a restore of older data, operators reuse revision numbers. etcd pods are relabelled so that members still restart one at a time, which may need a kubelet restart. API servers may restart together.',
  'The quarantines and the snapshot hold every Secret of the cluster, and stay until a person deletes them. Old data must never be started again.',
];
