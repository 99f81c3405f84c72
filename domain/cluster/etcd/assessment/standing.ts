import { hostsOf } from '../addresses.ts';
import { specAddresses } from '../mismatch.ts';
import type { EtcdMaster, EtcdMember } from '../observation.ts';
import { hasStarted, healthOf, membersAt, membersWithoutMaster, type Survey } from './survey.ts';

/**
 * The state of one master's member. `absent`: it has no member, at its present addresses or at old ones. `joining`: its member is
 * a learner, or has not started. `unmatched`: there are members without a master, and which one is its own is not known.
 * `several`: more than one member is at its addresses. `mixed`: the survivors do not agree. `unknown`: not enough was read.
 */
export type StandingName =
  | 'healthy'
  | 'bad'
  | 'absent'
  | 'joining'
  | 'unmatched'
  | 'several'
  | 'mixed'
  | 'unknown';

export interface Standing {
  master: EtcdMaster;
  standing: StandingName;
  member?: EtcdMember;
  /** The member is at an address that the Node does not have any more. */
  orphaned: boolean;
}

export function standingsOf(masters: EtcdMaster[], survey: Survey): Standing[] {
  return masters.map((master) => standingOf(master, masters, survey));
}

function standingOf(master: EtcdMaster, masters: EtcdMaster[], survey: Survey): Standing {
  const withoutMember = (standing: StandingName): Standing => ({ master, standing, orphaned: false });
  // Without a survivor there is no member list, which is not the same as an empty one.
  if (survey.survivors.length === 0) return withoutMember('unknown');
  // Whose member an orphan is can only be told when the addresses of all masters are known.
  if (masters.some(({ node }) => !node.known)) return withoutMember('unknown');
  const [own, ...more] = membersAt(master, survey.members);
  if (more.length > 0) return withoutMember('several');
  if (own) return withMember(own, false);

  const ownerless = membersWithoutMaster(survey.members, masters);
  if (ownerless.length === 0) return withoutMember('absent');
  const orphan = orphanOf(master, masters, ownerless, survey);
  return orphan ? withMember(orphan, true) : withoutMember('unmatched');

  function withMember(member: EtcdMember, orphaned: boolean): Standing {
    const standing = member.learner || !hasStarted(member) ? 'joining' : healthOf(member, survey, master);
    return { master, member, standing, orphaned };
  }
}

/**
 * The one member without a master, for the one master without a member, and only if a pod's spec confirms that this master had
 * that address. With two of either nobody can tell.
 */
function orphanOf(
  master: EtcdMaster,
  masters: EtcdMaster[],
  ownerless: EtcdMember[],
  survey: Survey,
): EtcdMember | undefined {
  const memberless = masters.filter((one) => membersAt(one, survey.members).length === 0);
  const [orphan] = ownerless;
  if (!orphan || ownerless.length > 1 || memberless.length > 1) return undefined;
  const ownAddresses = specAddresses(master, masters);
  const others = masters.filter(({ name }) => name !== master.name);
  const memberAddresses = hostsOf(orphan.peerUrls);
  // An address that the specs give to another master too has moved from one to the other.
  const disputed = others.some((one) =>
    specAddresses(one, masters).some((host) => memberAddresses.includes(host)),
  );
  return !disputed && memberAddresses.some((host) => ownAddresses.includes(host)) ? orphan : undefined;
}
