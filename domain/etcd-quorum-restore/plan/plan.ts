import { planSteps } from '../../run/step.ts';
import type { QuorumCase } from '../stage.ts';
import { quorumSteps } from '../steps/index.ts';
import { type QuorumPlan, withoutMember } from './pins.ts';
import { confirmations, lossText } from './words.ts';

export function planQuorumRestore(found: QuorumCase, because: string): QuorumPlan {
  const { cluster, pins } = found;
  const isWhole = withoutMember(pins).length === 0;
  return {
    runbook: 'EtcdQuorumRestore',
    cluster,
    target: cluster,
    because,
    votesAtLeast: 2,
    steps: planSteps(quorumSteps, found, cluster),
    proof: [
      'what each API server lists is what etcd holds',
      'a controller acts on a change, and the kubelets renew their leases',
      'the members are one cluster, by its id and by the hash of their data',
      ...(isWhole ? ['three healthy voters, no alarm, a settled operator, and no override'] : []),
    ],
    residualRisk: [
      lossText(pins),
      ...confirmations(pins),
      ...(pins.restore ? afterRestore : []),
      'Until there are three voters, one more failure or restart of a member is another outage.',
      'MachineHealthChecks cannot be paused without the API: once it is back, they may replace a master that is not Ready.',
    ],
    pins,
  };
}

const afterRestore = [
  'Kubelets stop the pods that the restored data does not have. Volumes, machines and load balancers that were made or deleted in the gap stay as they are.',
  'The quarantines and the snapshot hold every Secret of the cluster, and stay until a person deletes them. Old data must never be started again.',
];
