import { quorumRestoreApprovals } from '../../../approvals/approval.ts';
import { planSteps } from '../../../run/step.ts';
import { restoreOn } from '../platforms.ts';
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
  const { cluster, pins: params } = input;
  return {
    runbook: 'EtcdQuorumRestore',
    cluster,
    target: cluster,
    because,
    votesAtLeast: quorumRestoreApprovals,
    steps: planSteps(quorumSteps, input, cluster),
    proof: successCriteria(params),
    residualRisk: [
      lossText(params),
      ...downtime(params),
      ...confirmations(params),
      ...warnings(params),
      ...otherRisks(params),
    ],
    pins: params,
  };
}

function successCriteria(params: QuorumParameters): string[] {
  if (remainingAlarms(params).length > 0) return ['etcd has a leader'];
  const { verifyMembers, verifyPlatform } = restoreOn(params);
  return applicable([
    [true, 'every API server lists the same objects as etcd'],
    [true, 'controllers react to changes, and the kubelets renew their leases'],
    [masterCount(params) > 1, 'all members have the same cluster ID and data hash'],
    [endsHealthy(params) && masterCount(params) > 1, verifyMembers.criterion(inWords(params))],
    [
      endsHealthy(params) && params.restore,
      `${verifyPlatform.criterion}; any Nodes that are not Ready are reported`,
    ],
  ]);
}

function otherRisks(params: QuorumParameters): string[] {
  const { restore } = params;
  const hasPeers = masterCount(params) > 1;
  const { restarts, remediation } = restoreOn(params).risks(hasPeers, restore !== undefined);
  return applicable([
    [
      restore,
      'Kubelets stop any pods that are not in the restored data. Volumes, machines and load balancers created or deleted after the restore point stay as they are.',
    ],
    [true, restarts],
    [
      restore,
      'The quarantine directories and the snapshot contain every Secret in the cluster, and remain until you delete them. Never start etcd with the old data again.',
    ],
    [hasPeers, 'Until there are three voters, one more member failure or restart causes another outage.'],
    [true, remediation],
  ]);
}

function applicable(sentences: [applies: unknown, sentence: string | undefined][]): string[] {
  return sentences.filter(([applies]) => applies).flatMap(([, sentence]) => sentence ?? []);
}
