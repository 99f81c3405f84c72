import type { IncomingMessage } from 'node:http';
import { BlockList, isIP, isIPv6, type Socket } from 'node:net';

/** Where a request comes from. Behind a proxy, that is not the other end of its connection. */
export interface Source {
  /** For rate limits, the log and reports. It never authenticates anyone. */
  address: string;
  /** A trusted proxy passed the request on, so the connection's certificate is not the caller's. */
  isForwarded: boolean;
  /** How the request arrived, if its connection is from this host. */
  local?: 'socket' | 'loopback';
  /** Why a local request appears to have been sent for someone else. */
  indirect?: string | undefined;
}

export type AddressTest = (address: string) => boolean;

/** `networks` are IP addresses, or networks in CIDR notation. */
export function inNetworks(networks: readonly string[] = []): AddressTest {
  const list = new BlockList();
  for (const [address = '', prefix] of networks.map((network) => network.split('/'))) {
    if (prefix === undefined) list.addAddress(address, familyOf(address));
    else list.addSubnet(address, Number(prefix), familyOf(address));
  }
  return (address) => list.check(address, familyOf(address));
}

const isLoopback = inNetworks(['127.0.0.0/8', '::1']);

export function networkSource(request: IncomingMessage, isProxy: AddressTest): Source {
  const peer = addressOf(request.socket);
  const hops = request.headersDistinct['x-forwarded-for']?.flatMap((value) => value.split(',')) ?? [];
  const source = { address: clientOf(peer, hops, isProxy), isForwarded: isProxy(peer) && hops.length > 0 };
  if (!isLoopback(peer)) return source;
  const indirect = isProxy(peer)
    ? 'it comes from one of the `trustedProxies`'
    : (signOfProxy(request) ?? otherPort(request));
  return { ...source, local: 'loopback', indirect };
}

export function socketSource(request: IncomingMessage): Source {
  return { address: 'Unix socket', isForwarded: false, local: 'socket', indirect: signOfProxy(request) };
}

/**
 * Each proxy appends the address that it received the request from. The client is the last address that is
 * not a trusted proxy, because the client could have forged all earlier ones.
 */
function clientOf(peer: string, hops: string[], isProxy: AddressTest): string {
  let client = peer;
  for (const hop of hops.toReversed()) {
    // Some load balancers add the port.
    const address = unmapped(hop.trim().replace(/^(?:\[(.+)\]|([\d.]+))(?::\d+)?$/, '$1$2'));
    if (!isProxy(client) || !isIP(address)) break;
    client = address;
  }
  return client;
}

/** Headers that proxies add, or browsers on behalf of a web page. */
const FORWARDING_HEADER = /^(forwarded|x-forwarded-.+|x-real-ip|via|origin|sec-fetch-site)$/;

function signOfProxy({ headers, httpVersion }: IncomingMessage): string | undefined {
  const header = Object.keys(headers).find((name) => FORWARDING_HEADER.test(name));
  if (header !== undefined) return `it has the header \`${header}\``;
  // By default, nginx adds no forwarding header, but it has long used HTTP/1.0 for proxied requests.
  return httpVersion === '1.0' ? 'it uses HTTP/1.0' : undefined;
}

/** A proxy that passes `Host` on, as the approval page requires, reveals the port that it listens on. */
function otherPort({ headers: { host = '' }, socket }: IncomingMessage): string | undefined {
  const port = Number(/:(\d+)$/.exec(host)?.[1] ?? 443);
  return port === socket.localPort ? undefined : `its \`Host\` header is for another port (${port})`;
}

export function addressOf({ remoteAddress = '' }: Socket): string {
  return unmapped(remoteAddress);
}

/** Converts an IPv4-mapped IPv6 address to plain IPv4 notation. */
function unmapped(address: string): string {
  return address.replace(/^::ffff:(?=\d+\.)/i, '');
}

function familyOf(address: string): 'ipv4' | 'ipv6' {
  return isIPv6(address) ? 'ipv6' : 'ipv4';
}
