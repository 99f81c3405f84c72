import type { Cause, FaultKind } from '../../cluster/etcd/assessment/fault.ts';
import type { MemberState } from '../../cluster/etcd/assessment/member-state.ts';
import { toleranceOf } from '../../cluster/etcd/assessment/quorum.ts';
import type { DiagnosisContext, FindingDefinition, Occurrence } from '../definition.ts';
import { unhealthy } from '../health.ts';
import { kubeletOutages } from '../possible-causes.ts';
import { dataFaultOf, quorumLoss } from './members.ts';

/** Faults of a single etcd member. If the detailed observation finds the cause, the finding reports that cause. */
export const etcdMemberFindings = {
  EtcdMemberAddressChanged: repairableFault(
    'address-changed',
    'etcd on NODE is disconnected: the node has a new address',
  ),
  EtcdMemberDataLost: repairableFault('data-lost', 'etcd on NODE has lost its data'),
  EtcdMemberDataCorrupt: repairableFault('data-corrupt', 'etcd on NODE cannot read its data'),
  EtcdMemberCertificateBroken: repairableFault('certificate', 'etcd on NODE has broken certificates'),
  EtcdMemberManifestBroken: repairableFault('manifest', 'etcd on NODE has no valid manifest'),
  EtcdMemberNotRejoined: repairableFault('not-rejoined', 'etcd on NODE was removed and has not rejoined'),

  EtcdMemberUnhealthy: {
    headline: ['etcd on NODE is unhealthy', 'etcd on NODE could not be checked'],
    causedBy: [
      'EtcdOutOfSpace',
      'EtcdNoLeader',
      'EtcdDiskSlow',
      'EtcdAddressesUnreached',
      'MasterUpdating',
      'EtcdRollOut',
      'NodeUnreachable',
      ...kubeletOutages,
      'ContainerRuntimeHung',
      'NodeNotReady',
    ],
    find: (context) => {
      // EtcdQuorumLost already lists all affected members.
      if (quorumLoss(context)) return [];
      const explained = [
        context.etcd?.fault?.node,
        ...context.members.filter(dataFaultOf).map(({ name }) => name),
      ];
      const others = unhealthyMembers(context).filter(({ node }) => !explained.includes(node));
      return [...memberFault(context, ['transient', 'host', 'unexplained', 'unseen']), ...others];
    },
  },
} satisfies Record<string, FindingDefinition>;

const unhealthyMembers = unhealthy('etcd', 'the etcd member');

function repairableFault(cause: FaultKind, headline: string): FindingDefinition {
  const find = (context: DiagnosisContext) =>
    context.etcd ? memberFault(context, [cause], 'EtcdRecovery') : dataFaults(context, cause);
  // A member of a separate cluster is missing from the member list, so it appears to have been removed.
  return { headline, causedBy: ['EtcdSplit'], find };
}

/** Without the operator, members cannot be mapped to masters, but each master's files still show data faults. */
function dataFaults(context: DiagnosisContext, wanted: FaultKind): Occurrence[] {
  if (quorumLoss(context)) return [];
  return context.members.flatMap((member): Occurrence[] => {
    const fault = dataFaultOf(member);
    if (fault?.cause !== wanted) return [];
    const sentence = `the etcd member on ${member.name} ${wanted === 'data-lost' ? 'has lost' : 'cannot read'} its data`;
    return [{ severity: 'critical', node: member.name, sentence, evidence: fault.evidence }];
  });
}

/** The fault of the only unhealthy member, if it has one of these causes. */
function memberFault({ etcd }: DiagnosisContext, causes: Cause[], runbook?: string): Occurrence[] {
  const fault = etcd?.fault;
  if (!fault || !causes.includes(fault.cause)) return [];
  const { node, sentence, signals } = fault;
  return [
    {
      severity: 'critical',
      node,
      sentence,
      evidence: signals.map(({ fact, source }) => ({ fact, source })),
      consequences: [describeFaultTolerance(etcd.memberStates)],
      ...(runbook === undefined ? {} : { remedy: { runbook, target: node } }),
    },
  ];
}

function describeFaultTolerance(statuses: MemberState[]): string {
  const healthy = statuses.filter(({ state }) => state === 'healthy').length;
  const left = toleranceOf(statuses.length, healthy);
  const count = `${healthy} of ${statuses.length} etcd members are healthy`;
  if (left < 0) return `${count}, too few for quorum`;
  return left === 0
    ? `${count}, and one more failure causes an outage`
    : `${count}, and ${left} more can fail without an outage`;
}
