import {
  addressOfMember,
  hasStarted,
  hexId,
  type Master,
  type Member,
  type MemberHealth,
  type ReportedCondition,
  verdict,
} from './types.ts';

/** EtcdMembersAvailable, EtcdMembersDegraded, EtcdMembersProgressing and the controller's own condition. */
export function memberConditions(members: readonly MemberHealth[] | string): ReportedCondition[] {
  // Without quorum, listing members times out, so the other conditions keep their values and NoQuorum rarely appears.
  if (typeof members === 'string') {
    return [verdict('EtcdMembersControllerDegraded', 'True', 'ErrorUpdatingReportEtcdMembers', members)];
  }
  const message = summary(members);
  const healthy = members.filter((each) => each.healthy).length;
  const quorate = healthy > members.length / 2;
  const unhealthy = members.some((each) => !each.healthy && hasStarted(each.member));
  const unstarted = members.some(({ member }) => !hasStarted(member));
  return [
    verdict(
      'EtcdMembersAvailable',
      quorate ? 'True' : 'False',
      quorate ? 'EtcdQuorate' : 'NoQuorum',
      message,
    ),
    unhealthy
      ? verdict('EtcdMembersDegraded', 'True', 'UnhealthyMembers', message)
      : verdict('EtcdMembersDegraded', 'False', 'AsExpected', 'No unhealthy members found'),
    unstarted
      ? verdict('EtcdMembersProgressing', 'True', 'MembersNotStarted', message)
      : verdict('EtcdMembersProgressing', 'False', 'AsExpected', 'No unstarted etcd members found'),
    { type: 'EtcdMembersControllerDegraded', status: 'False', reason: 'MembersReported' },
  ];
}

/** "2 of 3 members are available, master-2 is unhealthy". */
function summary(members: readonly MemberHealth[]): string {
  const healthy = members.filter((each) => each.healthy).length;
  if (healthy === members.length) return `${members.length} members are available`;
  const bad = members
    .filter((each) => !each.healthy)
    .map(({ member }) =>
      hasStarted(member) ? `${member.name} is unhealthy` : `${nameOrHost(member)} has not started`,
    );
  return [`${healthy} of ${members.length} members are available`, ...bad].join(', ');
}

function nameOrHost(member: Member): string {
  return member.name || `NAME-PENDING-${addressOfMember(member)}`;
}

/** The members in the format of Go's `%+v`, as in the message of 4.16. */
export function goMembers(members: readonly MemberHealth[]): string {
  return `[${members.map(goMember).join(' ')}]`;
}

function goMember({ member, healthy, took = '', error = '<nil>' }: MemberHealth): string {
  const urls = [
    ...member.peerUrls.map((url) => `peerURLs:"${url}"`),
    ...member.clientUrls.map((url) => `clientURLs:"${url}"`),
  ];
  const fields = [`ID:${member.id}`, `name:"${member.name}"`, ...urls].join(' ');
  return `{Member:${fields} Healthy:${healthy} Took:${took} Error:${error}}`;
}

/**
 * Data of the ConfigMap `etcd-endpoints`: voting members' addresses by hex ID. If the members cannot be listed, newer
 * operators write node addresses by node name; older operators change nothing (undefined).
 */
export function endpointsOf(
  members: readonly Member[] | string,
  masters: readonly Master[],
  fallBack: boolean,
): Record<string, string> | undefined {
  if (typeof members !== 'string') {
    const voters = members.filter(({ learner }) => !learner);
    return Object.fromEntries(voters.map((member) => [hexId(member), addressOfMember(member)]));
  }
  if (!fallBack) return undefined;
  return Object.fromEntries(masters.map(({ name, address }) => [name, address]));
}
