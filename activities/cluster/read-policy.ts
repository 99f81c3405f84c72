import { type ClusterConnection, clusterOf } from '../connections/cluster.ts';
import { scriptHashes } from '../node-scripts/scripts.ts';

/** For real and simulated clusters. */
export function createPolicyActivities(
  inventory: (cluster: string) => Pick<ClusterConnection, 'policy' | 'etcd'> | undefined,
) {
  return {
    /**
     * Returns the cluster's policy and the hashes of this worker's node scripts. A plan includes the hashes, so that an
     * approval covers the scripts.
     */
    async readPolicy({ cluster }: { cluster: string }) {
      const { policy, etcd } = clusterOf(inventory, cluster);
      return { policy, etcd, scripts: scriptHashes() };
    },
  };
}
