import { valueOf } from '../../reading.ts';
import { hostsOf, includesHost, replacementAddress } from '../addresses.ts';
import type { EtcdMaster } from '../observation.ts';

/** How the etcd operator uses Machines when it adds and removes members. */

/**
 * If no master has a running Machine, the operator ignores Machines, as on a cluster installed without them. A Machine
 * that could not be read may be running.
 */
export function operatorUsesMachines(masters: Pick<EtcdMaster, 'machine'>[]): boolean {
  return masters.some(
    ({ machine }) =>
      !machine.known || (machine.value.state === 'present' && machine.value.phase === 'Running'),
  );
}

/**
 * Whether the Machine still has an old address. Until it updates, the operator neither removes the old member nor adds
 * a new one. On a dual-stack node only the family of the peer URLs counts; without peer URLs, any address does.
 */
export function isMachineStale(
  { machine, node }: Pick<EtcdMaster, 'machine' | 'node'>,
  masters: Pick<EtcdMaster, 'machine'>[],
  members: { peerUrls: string[] }[],
): boolean {
  const seen = valueOf(machine);
  const addresses = valueOf(node)?.internalIps;
  if (!addresses || seen?.state !== 'present' || !operatorUsesMachines(masters)) return false;
  const [peer] = members.flatMap(({ peerUrls }) => hostsOf(peerUrls));
  const own = peer === undefined ? undefined : replacementAddress(peer, addresses);
  const needed = own === undefined ? addresses : [own];
  return !seen.addresses.some((address) => includesHost(needed, address));
}
