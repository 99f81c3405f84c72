import { ifDefined } from '../../../if-defined.ts';
import { type Reading, valueOf } from '../../reading.ts';
import { hostsOf, includesHost } from '../addresses.ts';
import type { EtcdMaster, EtcdMember, EtcdObservation } from '../observation.ts';

/** A master whose member serves a linearizable read and lists the members. Only survivors are trusted or used. */
export interface Survivor {
  master: EtcdMaster;
  memberId: string;
}

/** The combined view of all survivors. */
export interface ClusterView {
  survivors: Survivor[];
  clusterId: string;
  members: EtcdMember[];
  voters: EtcdMember[];
  /** How the survivors disagree; undefined if they agree. */
  disagreement?: string;
}

export function clusterViewOf({ masters }: Pick<EtcdObservation, 'masters'>): ClusterView {
  const survivors = masters.flatMap((master) => survivorIn(master) ?? []);
  const [first] = survivors;
  const members = valueOf(first?.master.view.members) ?? [];
  const disagreement = disagreementAmong(survivors);
  return {
    survivors,
    clusterId: valueOf(first?.master.view.self)?.clusterId ?? '',
    members,
    voters: members.filter((member) => !member.learner && hasStarted(member)),
    ...ifDefined({ disagreement }),
  };
}

export function hasStarted({ name, clientUrls }: EtcdMember): boolean {
  return name !== '' && clientUrls.length > 0;
}

/** A successful read is not enough: a member missing from its own list may be responding for another member. */
function survivorIn(master: EtcdMaster): Survivor | undefined {
  const { self, members, read } = master.view;
  if (!self.known || !members.known || !read.known || !read.value.healthy) return undefined;
  const { memberId } = self.value;
  const own = members.value.find(({ id }) => id === memberId);
  return own && hasStarted(own) && !own.learner ? { master, memberId } : undefined;
}

function disagreementAmong(survivors: Survivor[]): string | undefined {
  const clusters = new Set(survivors.map(({ master }) => valueOf(master.view.self)?.clusterId));
  if (clusters.size > 1) return `they report different cluster IDs: ${[...clusters].join(', ')}`;
  const lists = new Set(survivors.map(({ master }) => listAsText(master.view.members)));
  if (lists.size > 1) return 'they list different members';
  const responders = new Set(survivors.map(({ memberId }) => memberId));
  return responders.size < survivors.length ? 'the same member responds on two masters' : undefined;
}

/** Independent of the order in which a member lists them. */
function listAsText(members: Reading<EtcdMember[]>): string {
  return (valueOf(members) ?? [])
    .map((one) => [one.id, one.name, one.learner, one.peerUrls.toSorted().join(' ')].join('|'))
    .sort()
    .join('\n');
}

/**
 * `bad`: no survivor can reach the member, and it does not respond directly. `mixed`: the results disagree. A member
 * that any survivor can reach is not dead: etcd would let a partitioned member remove a healthy one.
 */
export type MemberHealth = 'healthy' | 'bad' | 'mixed' | 'unknown';

/** `host` is the master expected to run the member. A response from a different member there is ignored. */
export function healthOf(member: EtcdMember, { survivors }: ClusterView, host: EtcdMaster): MemberHealth {
  const self = valueOf(host.view.self);
  const isOther = self !== undefined && self.memberId !== member.id;
  const own = isOther ? undefined : valueOf(host.view.read)?.healthy;
  const others = survivors.filter(({ memberId }) => memberId !== member.id);
  const results = others.map(
    ({ master }) => valueOf(master.view.reach)?.find(({ memberId }) => memberId === member.id)?.healthy,
  );
  if (results.length === 0 || results.includes(undefined)) return 'unknown';
  const all = [...results, ...(own === undefined ? [] : [own])];
  if (all.every((healthy) => healthy === true)) return 'healthy';
  return all.includes(true) ? 'mixed' : 'bad';
}

/** Members whose peer URL uses one of this master's addresses. Names are ignored. */
export function membersAt(master: EtcdMaster, members: EtcdMember[]): EtcdMember[] {
  const addresses = valueOf(master.node)?.internalIps ?? [];
  return members.filter(({ peerUrls }) => hostsOf(peerUrls).some((host) => includesHost(addresses, host)));
}

/** Members that match no master's address, for example after an address change. */
export function membersWithoutMaster(members: EtcdMember[], masters: EtcdMaster[]): EtcdMember[] {
  const owned = new Set(masters.flatMap((master) => membersAt(master, members)));
  return members.filter((member) => !owned.has(member));
}
