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

function isV6(address: string): boolean {
  return address.includes(':');
}
