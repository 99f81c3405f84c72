import { hostsOf, includesHost } from '../../cluster/etcd/addresses.ts';
import type { EtcdMaster, EtcdMember } from '../../cluster/etcd/observation.ts';
import { factOf, valueOf } from '../../cluster/reading.ts';
import type { MemberRef } from '../../run/etcd/parameters.ts';
import type { Refuse } from '../../run/verdict.ts';
import { hasNoEtcd, type OldMaster } from './observation.ts';
import { refuse } from './refusals.ts';

export interface Membership {
  clusterId: string;
  survivors: [MemberRef, ...MemberRef[]];
  /** The old master's member, if it is still listed. */
  member?: EtcdMember;
  /** The other masters that have no member. */
  remaining: string[];
  databaseBytes: number;
}

const healthOf = ({ name, view }: EtcdMaster) =>
  factOf(view.read, `etcd on ${name}`, ({ healthy, detail }) => (healthy ? 'healthy' : detail));

/** Every listed member must be either a healthy voter on another master, or the old master's. */
export function findMembership(masters: EtcdMaster[], old: OldMaster): Membership | Refuse {
  const others = masters.filter(({ name }) => name !== old.name);
  const [alarm] = others.flatMap(({ view }) => valueOf(view.alarms) ?? []);
  if (alarm)
    return refuse(
      'JoinNotPossible',
      `etcd rejects writes until its ${alarm.type} alarm is resolved`,
      masters.map(healthOf),
    );
  const healthy = others.flatMap((master) => healthyVoter(master) ?? []);
  const [first, ...rest] = healthy;
  const evidence = masters.map(healthOf);
  if (!first) return refuse('NoHealthyMaster', 'no other master has an etcd member with quorum', evidence);
  const { clusterId, members, databaseBytes } = first;
  const isElsewhere = ({ view }: EtcdMaster) => (valueOf(view.self)?.clusterId ?? clusterId) !== clusterId;
  if (others.some(isElsewhere) || rest.some((one) => idsOf(one.members) !== idsOf(members)))
    return refuse('OtherMemberUnhealthy', 'the other masters do not form one etcd cluster', evidence);
  const unhealthy = members.filter(({ id }) => healthy.every(({ ref }) => ref.memberId !== id));
  const member = memberOf(old, masters, unhealthy);
  const other = unhealthy.find((one) => one !== member);
  if (other)
    return refuse(
      'OtherMemberUnhealthy',
      `member ${other.id} at ${other.peerUrls.join(', ')} is not a healthy voter either`,
      evidence,
    );
  const remaining = others
    .map(({ name }) => name)
    .filter((name) => healthy.every(({ ref }) => ref.node !== name));
  return {
    clusterId,
    survivors: [first.ref, ...rest.map(({ ref }) => ref)],
    ...(member && { member }),
    remaining,
    databaseBytes,
  };
}

function healthyVoter({ name, view: { self, members, read, status, alarms } }: EtcdMaster) {
  if (!self.known || !members.known || !status.known || !valueOf(read)?.healthy || !alarms.known)
    return undefined;
  const own = members.value.find(({ id, learner }) => id === self.value.memberId && !learner);
  return (
    own && {
      ref: { node: name, memberId: own.id, peerUrls: own.peerUrls },
      clusterId: self.value.clusterId,
      members: members.value,
      databaseBytes: status.value.dbSizeBytes,
    }
  );
}

function idsOf(members: EtcdMember[]): string {
  return members
    .map(({ id }) => id)
    .toSorted()
    .join();
}

/** A member that never started has no name. One with another master's name is never the old master's. */
function memberOf(
  { name, entry }: OldMaster,
  masters: EtcdMaster[],
  members: EtcdMember[],
): EtcdMember | undefined {
  const addresses = [
    entry.address,
    ...(valueOf(masters.find((one) => one.name === name)?.node)?.internalIps ?? []),
  ];
  return (
    members.find((member) => member.name === name) ??
    members.find(
      (member) =>
        masters.every((one) => one.name !== member.name) &&
        hostsOf(member.peerUrls).some((host) => includesHost(addresses, host)),
    )
  );
}

/** `isBlank`: the machine at the old address has been inspected as the new machine. */
export function checkOldMachine(
  old: EtcdMaster,
  masters: EtcdMaster[],
  member: EtcdMember | undefined,
  isBlank: boolean,
): Refuse | undefined {
  const { name, host, view } = old;
  const answers = masters
    .flatMap((master) => valueOf(master.view.reach) ?? [])
    .filter(({ memberId }) => memberId === member?.id);
  if (member && (valueOf(view.read)?.healthy || answers.some(({ healthy }) => healthy)))
    return refuse('NoMasterLost', `the etcd member of ${name} is running`, [healthOf(old)]);
  if (member && !member.learner && answers.length === 0)
    return refuse(
      'EvidenceIncomplete',
      `no master could check whether the member of ${name} responds`,
      masters.map(healthOf),
    );
  if (isBlank || hasNoEtcd(old) || (!host.known && host.cause === 'NodeUnreachable')) return undefined;
  return refuse('MasterStillRunning', `${name} responds, and has not been reset`, [
    factOf(host, `etcd on ${name}`, ({ manifest, data }) => `manifest ${manifest.state}, data ${data.state}`),
  ]);
}
