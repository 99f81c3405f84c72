import { createApproveActivities } from './approve/index.ts';
import type { ClusterAccess } from './cluster-access.ts';
import { createObserveActivities } from './cluster/activities.ts';
import type { ClusterConnection, InventoryLookup } from './connections/cluster.ts';
import { findAddressesInCluster } from './connections/node/find-addresses.ts';
import type { NodeLane } from './connections/node/lane.ts';
import { createNodeLane } from './connections/node/node-lane.ts';
import { createPodLane } from './connections/pod/pod-lane.ts';
import { createQuorumActivities } from './etcd-quorum/activities.ts';
import { createEtcdSpaceActivities } from './etcd-space/activities.ts';
import { createEtcdActivities } from './etcd/activities.ts';
import { createKubeletRestartActivities } from './kubelet-restart/activities.ts';
import { createActActivities } from './kubelet/activities.ts';
import { createLeaseActivities } from './lease/activities.ts';
import { createNodeCertificateActivities } from './node-certificates/activities.ts';

/** Uses SSH unless the inventory sets `nodeAccess: pod`. */
export function laneTo(cluster: ClusterConnection): NodeLane {
  if (cluster.nodeAccess === 'pod') return createPodLane(cluster);
  // Worker node addresses were just read from their Node objects, so there are no others to try.
  if (cluster.ssh.settingsOf !== undefined) return createNodeLane(cluster);
  const findAddresses = findAddressesInCluster(cluster, createNodeLane(cluster));
  return createNodeLane(cluster, { findAddresses });
}

/** All activities that touch a cluster. They run on the queues `cluster/<name>`. */
export function createClusterActivities(
  inventory: InventoryLookup,
  laneOf: ClusterAccess['laneOf'] = laneTo,
) {
  const access = { inventory, laneOf };
  return {
    ...createObserveActivities(access),
    ...createEtcdActivities(access),
    ...createApproveActivities(access),
    ...createActActivities(access),
    ...createLeaseActivities(access),
    ...createKubeletRestartActivities(access),
    ...createNodeCertificateActivities(access),
    ...createEtcdSpaceActivities(access),
    ...createQuorumActivities(access),
  };
}
