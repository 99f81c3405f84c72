import type { Policy } from '../../../domain/run/policy/policy.ts';
import { type ClusterConnection, clusterOf } from '../../connections/cluster.ts';
import { scriptHashes } from '../../shell/scripts.ts';

/** For real and simulated clusters. */
export function createPolicyActivities(
  inventory: (
    cluster: string,
  ) => (Pick<ClusterConnection, 'policy' | 'etcd'> & { nodeAccess?: string | undefined }) | undefined,
) {
  return {
    /**
     * Returns the cluster's policy and the hashes of this worker's node scripts. A plan includes the hashes, so that an
     * approval covers the scripts.
     */
    async readPolicy({ cluster }: { cluster: string }) {
      const { policy: configured, etcd, nodeAccess } = clusterOf(inventory, cluster);
      const policy: Policy = nodeAccess === 'pod' ? { ...configured, usesPods: true } : configured;
      return { policy, etcd, scripts: scriptHashes() };
    },
  };
}
