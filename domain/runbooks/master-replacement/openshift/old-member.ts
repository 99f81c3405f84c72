import { hostsOf, includesHost } from '../../../cluster/etcd/addresses.ts';
import type { MemberView } from '../../../cluster/etcd/observation.ts';
import { valueOf } from '../../../cluster/reading.ts';
import type { MasterMachine } from './observation.ts';
import type { ProvisionParameters } from './parameters.ts';

export interface MemberDoubt {
  kind: 'unclear' | 'listed';
  because: string;
}

/**
 * Undefined if every survivor confirms that the old Machine has no etcd member. Addresses count as well as the approved
 * ID, because the operator gives a master that returns a new member.
 */
export function findMemberDoubt(
  seen: { name: string; view: Pick<MemberView, 'self' | 'members'> }[],
  { clusterId, survivors, target, old }: ProvisionParameters,
  machine: MasterMachine,
): MemberDoubt | undefined {
  const addresses = [...machine.addresses, old.entry.address, ...hostsOf(target.member?.peerUrls ?? [])];
  for (const { node, memberId } of survivors) {
    const view = seen.find(({ name }) => name === node)?.view;
    const [self, members] = [valueOf(view?.self), valueOf(view?.members)];
    if (!members || self?.clusterId !== clusterId || self.memberId !== memberId)
      return { kind: 'unclear', because: `the approved member on ${node} did not return its member list` };
    const member = members.find(
      ({ id, peerUrls }) =>
        id === target.member?.id || hostsOf(peerUrls).some((host) => includesHost(addresses, host)),
    );
    if (member)
      return {
        kind: 'listed',
        because: `${node} lists member ${member.id} at ${member.peerUrls.join(', ')}`,
      };
  }
  return undefined;
}
