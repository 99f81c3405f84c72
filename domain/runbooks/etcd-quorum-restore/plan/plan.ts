import { platformOf } from '../../../platform/index.ts';
import { planSteps } from '../../../run/step.ts';
import { quorumSteps } from '../steps/index.ts';
import {
  endsHealthy,
  masterCount,
  type QuorumActivityInput,
  type QuorumParameters,
  type QuorumPlan,
  remainingAlarms,
} from './parameters.ts';
import { confirmations, downtime, inWords, lossText, warnings } from './text.ts';

export function planQuorumRestore(input: QuorumActivityInput, because: string): QuorumPlan {
  const { cluster, pins } = input;
  return {
    runbook: 'EtcdQuorumRestore',
    cluster,
    target: cluster,
    because,
    votesAtLeast: 2,
    steps: planSteps(quorumSteps, input, cluster),
    proof: successCriteria(pins),
    residualRisk: [
      lossText(pins),
      ...downtime(pins),
      ...confirmations(pins),
      ...warnings(pins),
      ...otherRisks(pins),
    ],
    pins,
  };
}

function successCriteria(pins: QuorumParameters): string[] {
  if (remainingAlarms(pins).length > 0) return ['etcd has a leader'];
  const { hasOperators } = platformOf(pins);
  const voters = `${inWords(pins)} healthy voters`;
  return applicable([
    [true, 'every API server lists the same objects as etcd'],
    [true, 'controllers react to changes, and the kubelets renew their leases'],
    [true, 'all members have the same cluster ID and data hash'],
    [
      endsHealthy(pins) && masterCount(pins) > 1,
      hasOperators ? `${voters}, no alarms, a settled operator, and no override` : `${voters} and no alarms`,
    ],
    [
      endsHealthy(pins) && pins.restore,
      `${hasOperators ? 'the ClusterOperators have settled' : 'the masters are Ready'}; any Nodes that are not Ready are reported`,
    ],
  ]);
}

function otherRisks(pins: QuorumParameters): string[] {
  const { restore } = pins;
  const { hasOperators } = platformOf(pins);
  const hasPeers = masterCount(pins) > 1;
  return applicable([
    [
      restore,
      'Kubelets stop any pods that are not in the restored data. Volumes, machines and load balancers created or deleted after the restore point stay as they are.',
    ],
    [
      restore && hasOperators && hasPeers,
      'After older data is restored, operators reuse revision numbers. etcd pods are relabeled so that members still restart one at a time, which may require a kubelet restart. API servers may restart at the same time.',
    ],
    [
      !hasOperators || !hasPeers,
      'A kubelet that does not start etcd is restarted. Its containers keep running.',
    ],
    [
      restore,
      'The quarantine directories and the snapshot contain every Secret in the cluster, and remain until you delete them. Never start etcd with the old data again.',
    ],
    [hasPeers, 'Until there are three voters, one more member failure or restart causes another outage.'],
    [
      hasOperators && hasPeers,
      'MachineHealthChecks cannot be paused while the API is down. Once it is back, they may replace a master that is not Ready.',
    ],
  ]);
}

function applicable(sentences: [applies: unknown, sentence: string][]): string[] {
  return sentences.filter(([applies]) => applies).map(([, sentence]) => sentence);
}
