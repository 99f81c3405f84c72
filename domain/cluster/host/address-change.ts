import { hostsOf, isIpAddress, isV6 } from '../etcd/addresses.ts';
import type { MasterObservation } from '../observation.ts';
import { valueOf } from '../reading.ts';
import type { HostConfiguration } from './configuration.ts';

/** An address that a kubeadm master's etcd member still uses, although the machine no longer has it. */
export interface AddressChange {
  from: string;
  /** The addresses that may have replaced `from`. The new address is known only if there is exactly one. */
  candidates: string[];
}

/** Advice for the address changes that the AddressChange runbook does not repair. */
export const addressAdvice = {
  several:
    "Give all masters but one their old addresses again, and then move one at a time. etcd's data is intact: do not restore or delete it.",
  ambiguous:
    "Give the machine its old address again. Or, if one address was replaced, set the kubelet's --node-ip to the new one, and restart the kubelet.",
};

type Interface = NonNullable<HostConfiguration['interfaces']>[number];

/** Matches the interfaces that container runtimes, hypervisors and network plugins create. */
const internalInterface =
  /^(lo$|docker|br-[\da-f]{12}$|podman|nerdctl|virbr|lx[cd]|veth|cni|flannel|cali|tunl|vxlan|wireguard\.cali|cilium|weave|antrea|ovn|kube-|nodelocaldns)/;

/** Lists a master's address changes, including one that a person or a terminated run left half finished. */
export function addressChangesOf(master: MasterObservation): AddressChange[] {
  const lost = lostAddresses(master);
  const stale = stalePeerUrls(master);
  if (lost.length > 0 || !stale) return lost;
  // If the machine still has the old address, the member was only moved to a second network, and the API server's
  // address may be unchanged.
  const { addresses = [] } = valueOf(master.host)?.configuration ?? {};
  return hostsOf(stale.listed)
    .filter((from) => !addresses.includes(from))
    .map((from) => ({ from, candidates: hostsOf(stale.configured).filter((to) => isV6(to) === isV6(from)) }));
}

/** Lists the addresses in etcd's manifest that no network interface has. `file` is the path of the manifest. */
export function lostAddresses({ host, etcd }: MasterObservation): (AddressChange & { file: string })[] {
  const configuration = valueOf(host)?.configuration;
  const { addresses = [], interfaces = [], manifests } = configuration ?? {};
  const { path: file, settings } = manifests?.find(({ component }) => component === 'etcd') ?? {};
  if (addresses.length === 0 || !file || !settings || valueOf(etcd)?.healthy) return [];
  const unused = interfaces.filter(({ address }) => !settings.bindAddresses.includes(address));
  return settings.bindAddresses
    .filter((from) => !addresses.includes(from))
    .map((from) => ({ file, from, candidates: candidatesFor(from, unused, configuration!) }));
}

/**
 * Lists the addresses that may have replaced `old`. The address that cpr uses for SSH gets no preference, because it
 * may be on a management network, or be a virtual IP.
 */
function candidatesFor(
  old: string,
  interfaces: Interface[],
  { kubelet: { nodeIps = [] }, idleInterfaces }: HostConfiguration,
): string[] {
  const usable = interfaces.filter(
    ({ name, address }) =>
      isV6(address) === isV6(old) && !internalInterface.test(name) && !address.startsWith('169.254.'),
  );
  const inSubnet = usable.filter(({ address, prefixLength }) =>
    bitsOf(old).startsWith(bitsOf(address).slice(0, prefixLength)),
  );
  const addresses = [...new Set((inSubnet.length > 0 ? inSubnet : usable).map(({ address }) => address))];
  const chosen = addresses.filter((address) => nodeIps.includes(address));
  if (chosen.length > 0) return chosen;
  // If an adapter has no address, it may be the one that had the old address and is only down. Addresses in other
  // subnets are then not candidates.
  return inSubnet.length > 0 || idleInterfaces?.length === 0 ? addresses : [];
}

function bitsOf(address: string): string {
  const [separator, radix, width] = isV6(address) ? [':', 16, 16] : ['.', 10, 8];
  const [head = '', tail] = address.split('::').map((half) =>
    half
      .split(separator)
      .map((part) => part && Number.parseInt(part, radix).toString(2).padStart(width, '0'))
      .join(''),
  );
  return tail === undefined ? head : head.padEnd(128 - tail.length, '0') + tail;
}

/**
 * Compares the member's registered peer URLs with its manifest. They can differ, because etcd reads the peer URL from
 * the manifest only when the member is created.
 */
export function stalePeerUrls({ host, member }: MasterObservation) {
  const configured = valueOf(host)?.peerUrls;
  const own = valueOf(member?.members)?.find(({ id }) => id === valueOf(member?.self)?.memberId);
  if (!configured || !own || !haveOtherAddresses(own.peerUrls, configured)) return undefined;
  return { memberId: own.id, listed: own.peerUrls, configured };
}

/** A host name may resolve to either address, so only IP addresses are compared. */
function haveOtherAddresses(listed: string[], configured: string[]): boolean {
  const [left, right] = [hostsOf(listed), hostsOf(configured)];
  const areAddresses = [...left, ...right].every(isIpAddress);
  return areAddresses && right.length > 0 && !left.some((host) => right.includes(host));
}
