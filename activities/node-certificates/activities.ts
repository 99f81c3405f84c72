import type { NodeCertificateActivities } from '../../domain/runbooks/node-certificates/activities.ts';
import { type ClusterRegistry, withCluster } from '../cluster-registry.ts';
import type { DetailedObservations } from '../contract.ts';
import { ourName } from '../our-name.ts';
import { approveNodes } from './approve-nodes.ts';
import { readAwaitedCertificates } from './read-awaited.ts';
import { proveNodesServe } from './verify-nodes.ts';

export function createNodeCertificateActivities(
  registry: ClusterRegistry,
): Pick<DetailedObservations, 'readAwaitedCertificates'> & NodeCertificateActivities {
  return {
    readAwaitedCertificates: ({ cluster }) => withCluster(registry, { cluster }, readAwaitedCertificates),
    approveNodes: (input) =>
      withCluster(registry, { cluster: input.cluster, scripts: input.scripts }, (access) =>
        approveNodes(registry, access, input, ourName()),
      ),
    proveNodesServe: (input) =>
      withCluster(registry, { cluster: input.cluster }, (access) => proveNodesServe(registry, access, input)),
  };
}
