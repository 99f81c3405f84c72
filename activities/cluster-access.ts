import type { Reach } from './connections/api/cluster-api.ts';
import { type ClusterConnection, clusterOf, type InventoryLookup, masterOf } from './connections/cluster.ts';
import { approvedOnly, type NodeLane } from './connections/node/lane.ts';
import { heartbeating } from './heartbeat.ts';

/** The clusters that activities can access, and the transport to their masters. */
export interface ClusterAccess {
  inventory: InventoryLookup;
  laneOf: (cluster: ClusterConnection) => NodeLane;
}

interface Target {
  cluster: string;
  /** Each must be a master in the inventory. */
  nodes?: string[];
  /** Approved SHA-256 per script; only these can run. If absent, any of cpr's scripts can run. */
  scripts?: Record<string, string> | undefined;
}

/** Runs `work` against one cluster while heartbeating. Throws `UnknownCluster` or `UnknownNode`. */
export function reachCluster<T>(
  { inventory, laneOf }: ClusterAccess,
  { cluster: name, nodes = [], scripts }: Target,
  work: (reach: Reach) => Promise<T>,
): Promise<T> {
  const cluster = clusterOf(inventory, name);
  for (const node of nodes) masterOf(cluster, node);
  const lane = approvedOnly(laneOf(cluster), scripts);
  return heartbeating((signal) => work({ cluster, lane, signal }));
}
