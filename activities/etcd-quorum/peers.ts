import { includesHost } from '../../domain/cluster/etcd/addresses.ts';
import { urlHostVariable } from '../../domain/cluster/etcd/names.ts';
import { valueOf } from '../../domain/cluster/reading.ts';
import type {
  EtcdNodeState,
  Inspection,
  Peer,
} from '../../domain/runbooks/etcd-quorum-restore/inspection.ts';
import { mapReading } from '../cluster/readings.ts';
import type { ClusterConnection } from '../connections/cluster.ts';
import { linesOf } from '../connections/node/script-values.ts';
import { verbatim } from '../redact.ts';

type Peers = Pick<EtcdNodeState, 'peers' | 'otherPeers'>;

/** Lines of `name address`, for `node` to probe. A loopback address is a tunnel from the worker, not a master's own. */
export function peersInInventory(node: string, inventory: ClusterConnection['masters']): string {
  return Object.entries(inventory)
    .filter(([name, { address }]) => name !== node && !['127.0.0.1', '::1', 'localhost'].includes(address))
    .map(([name, { address }]) => `${urlHostVariable(name)} ${address}`)
    .join('\n');
}

/** Parses lines of `name host port`. Only an operator's manifest and the inventory name the master at a host. */
export function parsePeers(text: string, masters: string[]): Peers {
  const probed = linesOf(text).flatMap((line) => {
    const [name = '', host = '', port = ''] = line.split(' ');
    return /^[\w.:[\]-]+$/.test(host) ? [{ name, peer: { host, port: portState(port) } }] : [];
  });
  const all = probed.map(({ peer }) => peer);
  const peers = masters.flatMap((node) => {
    const found = probed.find(({ name }) => name === urlHostVariable(node));
    return found ? [{ node, host: found.peer.host, port: portAt(found.peer.host, all) }] : [];
  });
  return withOthers(peers, all);
}

/** A host may be probed more than once. The strongest sign that it is running counts. */
function portAt(host: string, probed: Peer[]): Peer['port'] {
  const ports = new Set(probed.filter((peer) => includesHost([peer.host], host)).map(({ port }) => port));
  return (['open', 'refused'] as const).find((port) => ports.has(port)) ?? 'silent';
}

function portState(text: string): Peer['port'] {
  if (text === 'open' || text === 'refused' || text === 'silent') return text;
  throw new Error(`expected open or refused or silent, got '${verbatim(text, 40)}'`);
}

function withOthers(peers: Peers['peers'], probed: Peer[]): Peers {
  const hosts = peers.map(({ host }) => host);
  const otherPeers = probed.filter(({ host }) => !includesHost(hosts, host));
  return { peers, ...(otherPeers.length > 0 && { otherPeers }) };
}

/**
 * For manifests that do not list every master: each reachable master states its own peer URL, and the inventory's
 * address stands in for the others. If that is not their peer address, their members count as unlisted.
 */
export function matchPeers(
  masters: Inspection['masters'],
  inventory: ClusterConnection['masters'],
): Inspection['masters'] {
  const hosts = masters.map(({ name: node, seen }) => {
    const peerUrl = valueOf(seen)?.peerUrl;
    return { node, host: peerUrl ? new URL(peerUrl).hostname : (inventory[node]?.address ?? '') };
  });
  const matched = ({ otherPeers: probed = [], ...state }: EtcdNodeState): EtcdNodeState => {
    const all = [...state.peers, ...probed];
    return {
      ...state,
      ...withOthers(
        hosts.map(({ node, host }) => ({ node, host, port: portAt(host, all) })),
        probed,
      ),
    };
  };
  return masters.map(({ name, seen }) => ({ name, seen: mapReading(seen, matched) }));
}
