import { createBackupActivities } from './backups/activities.ts';
import { createObserveActivities } from './cluster/control-plane/activities.ts';
import { createNewMachineActivities } from './cluster/new-machine/activities.ts';
import { createOverrideActivities } from './cluster/overrides/activities.ts';
import type { ClusterRegistry } from './common/cluster-registry.ts';
import type { ClusterConnection, InventoryLookup } from './connections/cluster.ts';
import { findAddressesInCluster } from './connections/node/moved-master.ts';
import { createSshTransport } from './connections/node/ssh-transport.ts';
import type { NodeTransport } from './connections/node/transport.ts';
import { createPodTransport } from './connections/pod/pod-transport.ts';
import { createRenewalActivities } from './control-plane-certificates/activities.ts';
import { createRebuildActivities } from './control-plane-rebuild/activities.ts';
import { createApproveActivities } from './engine/approve/index.ts';
import { createQuorumActivities } from './etcd-quorum-restore/activities.ts';
import { createEtcdActivities } from './etcd-recovery/activities.ts';
import { createEtcdSpaceActivities } from './etcd-space/activities.ts';
import { createKubeletActivities } from './kubelet-auth-recovery/activities.ts';
import { createKubeletRestartActivities } from './kubelet-restart/activities.ts';
import { createReplacementActivities } from './master-replacement/activities.ts';
import type { SaveMaster } from './master-replacement/record-master.ts';
import { createNodeCertificateActivities } from './node-certificates/activities.ts';
import { createRepairActivities } from './scripted/repair-activities.ts';
import { createRevisionActivities } from './static-pod-revision/activities.ts';

/** Uses SSH unless the inventory sets `nodeAccess: pod`. */
export function transportTo(cluster: ClusterConnection): NodeTransport {
  if (cluster.session) return cluster.session.transportTo(cluster);
  if (cluster.nodeAccess === 'pod') return createPodTransport(cluster);
  // Worker node addresses were just read from their Node objects, so there are no others to try.
  if (cluster.ssh.settingsOf !== undefined || cluster.ssh.isExact) return createSshTransport(cluster);
  const findAddresses = findAddressesInCluster(cluster, createSshTransport(cluster));
  return createSshTransport(cluster, { findAddresses });
}

/** All activities that touch a cluster. They run on the queues `cluster/<name>`. */
export function createClusterActivities(
  inventory: InventoryLookup,
  transportOf: ClusterRegistry['transportOf'] = transportTo,
  saveMaster: SaveMaster = () => Promise.reject(new Error('this worker has no inventory file')),
) {
  const registry = { inventory, transportOf };
  return {
    ...createObserveActivities(registry),
    ...createEtcdActivities(registry),
    ...createApproveActivities(registry),
    ...createKubeletActivities(registry),
    ...createOverrideActivities(registry),
    ...createKubeletRestartActivities(registry),
    ...createNodeCertificateActivities(registry),
    ...createEtcdSpaceActivities(registry),
    ...createQuorumActivities(registry),
    ...createRenewalActivities(registry),
    ...createRevisionActivities(registry),
    ...createRepairActivities(registry),
    ...createNewMachineActivities(registry),
    ...createReplacementActivities(registry, saveMaster),
    ...createRebuildActivities(registry),
    ...createBackupActivities(registry),
  };
}
