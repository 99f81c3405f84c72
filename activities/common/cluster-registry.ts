import type { ClusterAccess } from '../connections/api/cluster-api.ts';
import { type ClusterConnection, clusterOf, type InventoryLookup, masterOf } from '../connections/cluster.ts';
import { approvedOnly, type NodeTransport } from '../connections/node/transport.ts';
import { heartbeating } from './heartbeat.ts';

/** The clusters that activities can access, and the transport to their masters. */
export interface ClusterRegistry {
  inventory: InventoryLookup;
  transportOf: (cluster: ClusterConnection) => NodeTransport;
}

interface Target {
  cluster: string;
  /** Each must be a master in the inventory. */
  nodes?: string[];
  /** Approved SHA-256 per script; only these can run. If absent, any of cpr's scripts can run. */
  scripts?: Record<string, string> | undefined;
}

/** Runs `work` against one cluster while heartbeating. Throws `UnknownCluster` or `UnknownNode`. */
export function withCluster<T>(
  { inventory, transportOf }: ClusterRegistry,
  { cluster: name, nodes = [], scripts }: Target,
  work: (access: ClusterAccess) => Promise<T>,
): Promise<T> {
  const cluster = clusterOf(inventory, name);
  for (const node of nodes) masterOf(cluster, node);
  const transport = approvedOnly(transportOf(cluster), scripts);
  return heartbeating((signal) => work({ cluster, transport, signal }));
}

/** Makes activities from functions that need access to a cluster. An activity's input type is that of its function. */
export function bindTo<Common>(registry: ClusterRegistry, targetOf: (input: Common) => Target) {
  return <Result, Input = Common>(work: (access: ClusterAccess, input: Input) => Promise<Result>) =>
    (input: Common & Input) =>
      withCluster(registry, targetOf(input), (access) => work(access, input));
}

/** For activities that only observe, or run no script. */
export function bindToCluster(registry: ClusterRegistry) {
  return bindTo(registry, ({ cluster }: { cluster: string }) => ({ cluster }));
}
