import { hostsOf, specAddresses } from '../addresses.ts';
import type { EtcdMaster, EtcdMember } from '../observation.ts';
import { type ClusterView, hasStarted, healthOf, membersAt, membersWithoutMaster } from './cluster-view.ts';

/** The state of one master's member. An `absent` member is missing at both the current and the old addresses. */
export type MemberStateName = keyof typeof memberStateText;

export const memberStateText = {
  healthy: 'healthy',
  bad: 'unreachable from every surviving member',
  absent: 'no member',
  joining: 'learner, or not started yet',
  unmatched: 'no member at its addresses, and its old member cannot be identified',
  several: 'multiple members at its addresses',
  mixed: 'reachable from only some surviving members',
  unknown: 'unknown',
};

export interface MemberState {
  master: EtcdMaster;
  state: MemberStateName;
  member?: EtcdMember;
  /** The member is at an address that the Node no longer has. */
  orphaned: boolean;
}

export function memberStatesOf(masters: EtcdMaster[], clusterView: ClusterView): MemberState[] {
  return masters.map((master) => memberStateOf(master, masters, clusterView));
}

function memberStateOf(master: EtcdMaster, masters: EtcdMaster[], clusterView: ClusterView): MemberState {
  const withoutMember = (state: MemberStateName): MemberState => ({ master, state, orphaned: false });
  // Without a survivor there is no member list, which is not the same as an empty one.
  if (clusterView.survivors.length === 0) return withoutMember('unknown');
  // An orphaned member can be matched only if the addresses of all masters are known.
  if (masters.some(({ node }) => !node.known)) return withoutMember('unknown');
  const [own, ...more] = membersAt(master, clusterView.members);
  if (more.length > 0) return withoutMember('several');
  if (own) return withMember(own, false);

  const ownerless = membersWithoutMaster(clusterView.members, masters);
  if (ownerless.length === 0) return withoutMember('absent');
  const orphan = orphanOf(master, masters, ownerless, clusterView);
  return orphan ? withMember(orphan, true) : withoutMember('unmatched');

  function withMember(member: EtcdMember, orphaned: boolean): MemberState {
    const state = member.learner || !hasStarted(member) ? 'joining' : healthOf(member, clusterView, master);
    return { master, member, state, orphaned };
  }
}

/**
 * Matches the only member without a master to the only master without a member, if a pod spec confirms that the master
 * had that address. With two of either, the match is ambiguous.
 */
function orphanOf(
  master: EtcdMaster,
  masters: EtcdMaster[],
  ownerless: EtcdMember[],
  clusterView: ClusterView,
): EtcdMember | undefined {
  const memberless = masters.filter((one) => membersAt(one, clusterView.members).length === 0);
  const [orphan] = ownerless;
  if (!orphan || ownerless.length > 1 || memberless.length > 1) return undefined;
  const ownAddresses = specAddresses(master, masters);
  const others = masters.filter(({ name }) => name !== master.name);
  const memberAddresses = hostsOf(orphan.peerUrls);
  // If the specs also assign the address to another master, it has moved between the two.
  const disputed = others.some((one) =>
    specAddresses(one, masters).some((host) => memberAddresses.includes(host)),
  );
  return !disputed && memberAddresses.some((host) => ownAddresses.includes(host)) ? orphan : undefined;
}
