import { canonicalHost, isIpAddress } from '../../cluster/etcd/addresses.ts';
import { mismatchesOf } from '../../cluster/kubelet/csr.ts';
import {
  bootstrapRequester,
  clientSigner,
  csrPredicate,
  nodeCommonName,
  nodesOrganization,
  servingSigner,
} from '../../cluster/kubelet/names.ts';
import type { ClientCsr } from '../../cluster/observation.ts';
import { excerpt } from '../../text.ts';

/**
 * Approvers approve criteria rather than a list of CSRs, because the list changes every 15 minutes. A CSR matches only
 * if it is exactly what the kubelet of a Node in this cluster would request.
 */

/** A Node as returned by the API. */
export interface KnownNode {
  name: string;
  isMaster: boolean;
  ready: 'True' | 'False' | 'Unknown';
  /** `status.addresses`. */
  addresses: { type: string; address: string }[];
}

/** A CSR with its subject alternative names, which only serving CSRs have. */
export interface KubeletCsr extends ClientCsr {
  names: AlternativeNames;
}

/** An unparsable CSR has `others: 1`, so that it never matches. */
export interface AlternativeNames {
  dnsNames: string[];
  /** IP addresses. */
  addresses: string[];
  /** The number of names of other types: email addresses, URIs. */
  others: number;
}

export type CsrMatchResult =
  | { fits: true; node: string; kind: 'client' | 'serving' }
  /** Completes "12 CSRs …", for example "for another signer". Identical for all CSRs with the same fault. */
  | { fits: false; because: string };

/** Indexes the Nodes once, since there may be thousands of CSRs. */
export function createCsrMatcher(nodes: readonly KnownNode[]): (request: KubeletCsr) => CsrMatchResult {
  const known = new Map(nodes.map((node) => [nodeCommonName(node.name), node]));
  const owners = ownersOf(nodes);
  return (request) => {
    const node = known.get(request.commonName);
    if (!node) return { fits: false, because: 'for a Node that is not in this cluster' };
    const kind = request.signerName === servingSigner ? 'serving' : 'client';
    const because = kind === 'serving' ? servingFault(request, node, owners) : clientFault(request, node);
    return because === undefined ? { fits: true, node: node.name, kind } : { fits: false, because };
  };
}

/** Whether the node itself submitted the CSR. Anyone with the bootstrap credential can submit one for any node. */
export function isSubmittedByNode({ requester, commonName, requesterGroups }: ClientCsr): boolean {
  return requester === commonName && requesterGroups.includes(nodesOrganization);
}

function clientFault(request: KubeletCsr, { name, ready }: KnownNode): string | undefined {
  if (request.signerName !== clientSigner) return 'for another signer';
  const own = isSubmittedByNode(request);
  if (!own && request.requester !== bootstrapRequester) return submittedBy(request);
  // A kubelet that is posting node status has a certificate, and uses it for renewals.
  if (!own && ready !== 'Unknown')
    return 'submitted with the bootstrap credential, which the kubelet does not need';
  const predicate = { ...csrPredicate(name), requester: request.requester };
  const isMatch = mismatchesOf(request, predicate).length === 0 && countOf(request.names) === 0;
  return isMatch ? undefined : 'with attributes that no kubelet requests';
}

const servingUsages = ['digital signature', 'server auth', 'key encipherment'];

function servingFault(request: KubeletCsr, { name }: KnownNode, owners: Owners): string | undefined {
  if (!isSubmittedByNode(request)) return submittedBy(request);
  const { organizations, usages, names } = request;
  const isMatch =
    organizations.length === 1 &&
    organizations[0] === nodesOrganization &&
    usages.every((usage) => servingUsages.includes(usage)) &&
    ['digital signature', 'server auth'].every((usage) => usages.includes(usage)) &&
    names.others === 0 &&
    countOf(names) > 0;
  if (!isMatch) return 'with attributes that no kubelet requests';
  const claimed = keysOf(names).map((key) => owners.get(key) ?? []);
  if (!claimed.every((nodes) => nodes.includes(name)))
    return 'with names or addresses that do not belong to the node';
  return claimed.every((nodes) => nodes.length === 1)
    ? undefined
    : 'with a name or address that several Nodes claim';
}

function submittedBy({ requester }: ClientCsr): string {
  return `submitted by ${excerpt(requester, 80)}`;
}

function countOf({ dnsNames, addresses, others }: AlternativeNames): number {
  return dnsNames.length + addresses.length + others;
}

/** The Nodes that claim each name or address. A kubelet sets its Node's addresses, so it could claim another's. */
type Owners = Map<string, string[]>;

function ownersOf(nodes: readonly KnownNode[]): Owners {
  const owners: Owners = new Map();
  for (const { name, addresses } of nodes)
    for (const key of new Set(addresses.flatMap(keyOf))) owners.set(key, [...(owners.get(key) ?? []), name]);
  return owners;
}

const dnsTypes = ['Hostname', 'InternalDNS', 'ExternalDNS'];
const addressTypes = ['InternalIP', 'ExternalIP'];

/** Classifies addresses as the kubelet does: a hostname may be an IP address. */
function keyOf({ type, address }: KnownNode['addresses'][number]): string[] {
  const isAddress = addressTypes.includes(type) || (type === 'Hostname' && isIpAddress(address));
  if (isAddress) return [`IP:${canonicalHost(address)}`];
  return dnsTypes.includes(type) ? [`DNS:${address}`] : [];
}

function keysOf({ dnsNames, addresses }: AlternativeNames): string[] {
  return [...dnsNames.map((name) => `DNS:${name}`), ...addresses.map((one) => `IP:${canonicalHost(one)}`)];
}
