import type { Cause, FaultKind } from '../cluster/etcd/assessment/fault.ts';
import { toleranceOf } from '../cluster/etcd/assessment/quorum.ts';
import type { Standing } from '../cluster/etcd/assessment/standing.ts';
import type { Entry, Found, Looks } from './entry.ts';
import { unhealthy } from './health.ts';
import { dataFaultOf, quorumLoss } from './members.ts';
import { withoutKubelet } from './possible-causes.ts';

/** Faults of a single etcd member. If the detailed observation finds the cause, the finding reports that cause. */
export const etcdMemberFindings = {
  EtcdMemberAddressChanged: mendable(
    'address-changed',
    'etcd on NODE is disconnected: the node has a new address',
  ),
  EtcdMemberDataLost: mendable('data-lost', 'etcd on NODE has lost its data'),
  EtcdMemberDataCorrupt: mendable('data-corrupt', 'etcd on NODE cannot read its data'),
  EtcdMemberCertificateBroken: mendable('certificate', 'etcd on NODE has broken certificates'),
  EtcdMemberManifestBroken: mendable('manifest', 'etcd on NODE has no valid manifest'),
  EtcdMemberNotRejoined: mendable('not-rejoined', 'etcd on NODE was removed and has not rejoined'),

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
      ...withoutKubelet,
      'ContainerRuntimeHung',
      'NodeNotReady',
    ],
    find: (looks) => {
      // EtcdQuorumLost already lists all affected members.
      if (quorumLoss(looks)) return [];
      const explained = [
        looks.etcd?.fault?.node,
        ...looks.members.filter(dataFaultOf).map(({ name }) => name),
      ];
      const others = unhealthy(
        'etcd',
        'the etcd member',
      )(looks).filter(({ node }) => !explained.includes(node));
      return [...memberFault(looks, ['transient', 'host', 'unexplained', 'unseen']), ...others];
    },
  },
} satisfies Record<string, Entry>;

function mendable(cause: FaultKind, headline: string): Entry {
  const find = (looks: Looks) =>
    looks.etcd ? memberFault(looks, [cause], 'EtcdRecovery') : dataFaults(looks, cause);
  // A member of a separate cluster is missing from the member list, so it appears to have been removed.
  return { headline, causedBy: ['EtcdSplit'], find };
}

/** Without the operator, members cannot be mapped to masters, but each master's files still show data faults. */
function dataFaults(looks: Looks, wanted: FaultKind): Found[] {
  if (quorumLoss(looks)) return [];
  return looks.members.flatMap((member): Found[] => {
    const fault = dataFaultOf(member);
    if (fault?.cause !== wanted) return [];
    const sentence = `the etcd member on ${member.name} ${wanted === 'data-lost' ? 'has lost' : 'cannot read'} its data`;
    return [{ severity: 'critical', node: member.name, sentence, evidence: fault.evidence }];
  });
}

/** The fault of the only unhealthy member, if it has one of these causes. */
function memberFault({ etcd }: Looks, causes: Cause[], runbook?: string): Found[] {
  const fault = etcd?.fault;
  if (!fault || !causes.includes(fault.cause)) return [];
  const { node, sentence, signals } = fault;
  return [
    {
      severity: 'critical',
      node,
      sentence,
      evidence: signals.map(({ fact, source }) => ({ fact, source })),
      consequences: [reserveOf(etcd.standings)],
      ...(runbook === undefined ? {} : { remedy: { runbook, target: node } }),
    },
  ];
}

/** Describes how many more member failures the cluster can tolerate. */
function reserveOf(standings: Standing[]): string {
  const healthy = standings.filter(({ standing }) => standing === 'healthy').length;
  const left = toleranceOf(standings.length, healthy);
  const count = `${healthy} of ${standings.length} etcd members are healthy`;
  if (left < 0) return `${count}, too few for quorum`;
  return left === 0
    ? `${count}, and one more failure causes an outage`
    : `${count}, and ${left} more can fail without an outage`;
}
