import { valueOf } from '../reading.ts';
import { ipVariable, urlHostVariable } from './names.ts';
import type { EtcdMaster } from './observation.ts';

/** Normalizes an address: no brackets, IPv6 in its short form. Anything else is unchanged. */
export function canonicalHost(host: string): string {
  const bare = host
    .trim()
    .replace(/^\[|\]$/g, '')
    .toLowerCase();
  // Fast path for IPv4: one decision compares hundreds of addresses.
  if (/^\d+\.\d+\.\d+\.\d+$/.test(bare)) return bare;
  const candidate = `https://${bare.includes(':') ? `[${bare}]` : bare}`;
  if (bare === '' || !URL.canParse(candidate)) return bare;
  return new URL(candidate).hostname.replace(/^\[|\]$/g, '');
}

/** Tells an IP address from a host name, without checking that it is valid. */
export function isIpAddress(host: string): boolean {
  return /^[\d.]+$|:/.test(host);
}

/** The normalized host of a URL; empty if the URL is invalid. */
export function hostOf(url: string): string {
  return URL.canParse(url) ? canonicalHost(new URL(url).hostname) : '';
}

export function hostsOf(urls: string[]): string[] {
  return urls.map(hostOf).filter((host) => host !== '');
}

export function includesHost(addresses: string[], host: string): boolean {
  return addresses.some((address) => canonicalHost(address) === canonicalHost(host));
}

export function peerUrl(address: string): string {
  const host = canonicalHost(address);
  return `https://${host.includes(':') ? `[${host}]` : host}:2380`;
}

/**
 * The node address that replaces `old`: the first of the same family. On a dual-stack cluster the member never used
 * the other family, and treating that as an address change would mark every healthy master as broken.
 */
export function replacementAddress(old: string, addresses: string[]): string | undefined {
  const hosts = addresses.map(canonicalHost);
  return hosts.find((host) => isV6(host) === isV6(canonicalHost(old))) ?? hosts[0];
}

export function isV6(address: string): boolean {
  return address.includes(':');
}

/** An address in a pod spec that the Node does not have. */
interface Mismatch {
  /** The address in the spec. */
  address: string;
  what: string;
  source: string;
  /** True for the target's own pod. Another master's pod may be at an older revision. */
  own: boolean;
}

/**
 * Finds addresses in any master's etcd pod spec that contradict this master's Node. The Node may have additional
 * addresses, for example in a second address family.
 */
export function specMismatches(master: EtcdMaster, masters: EtcdMaster[]): Mismatch[] {
  const node = valueOf(master.node);
  if (!node) return [];
  return masters.flatMap(({ name, pod }) => {
    const seen = valueOf(pod);
    if (!pod.known || seen?.state !== 'present') return [];
    return [ipVariable(master.name), urlHostVariable(master.name)].flatMap((variable): Mismatch[] => {
      const value = seen.env[variable];
      if (value === undefined || includesHost(node.internalIps, value)) return [];
      const what = `${variable}=${value} in pod etcd-${name}`;
      return [{ address: canonicalHost(value), what, source: pod.source, own: name === master.name }];
    });
  });
}

/** Every address that any pod spec assigns to this master. Used to match it to a member at an old address. */
export function specAddresses(master: EtcdMaster, masters: EtcdMaster[]): string[] {
  const values = masters.flatMap(({ pod }) => {
    const seen = valueOf(pod);
    if (seen?.state !== 'present') return [];
    return [seen.env[ipVariable(master.name)], seen.env[urlHostVariable(master.name)]];
  });
  return [...new Set(values.flatMap((value) => (value === undefined ? [] : [canonicalHost(value)])))];
}
