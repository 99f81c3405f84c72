import { bindToCluster, type ClusterRegistry, withCluster } from '../common/cluster-registry.ts';
import { ourName } from '../common/our-name.ts';
import { approveNodes } from './approve-nodes.ts';
import { proveNodesServe, readAwaitedCertificates } from './nodes.ts';

export function createNodeCertificateActivities(registry: ClusterRegistry) {
  const onCluster = bindToCluster(registry);
  return {
    readAwaitedCertificates: onCluster(readAwaitedCertificates),
    approveNodes: (input: Parameters<typeof approveNodes>[2]) =>
      withCluster(registry, { cluster: input.cluster, scripts: input.scripts }, (access) =>
        approveNodes(registry, access, input, ourName()),
      ),
    proveNodesServe: onCluster((access, input: Parameters<typeof proveNodesServe>[2]) =>
      proveNodesServe(registry, access, input),
    ),
  };
}

export type NodeCertificateActivities = ReturnType<typeof createNodeCertificateActivities>;
