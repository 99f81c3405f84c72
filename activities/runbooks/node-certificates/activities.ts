import type { RunRef } from '../../../domain/run/activities.ts';
import { type ClusterRegistry, withCluster } from '../../cluster-registry.ts';
import { ourName } from '../../our-name.ts';
import { approveNodes } from './approve-nodes.ts';
import { proveNodesServe, readAwaitedCertificates } from './nodes.ts';

export function createNodeCertificateActivities(registry: ClusterRegistry) {
  return {
    readAwaitedCertificates: ({ cluster }: { cluster: string }) =>
      withCluster(registry, { cluster }, readAwaitedCertificates),
    approveNodes: (input: Omit<RunRef, 'node'> & { nodes: string[]; atOnce: number; attempt: number }) =>
      withCluster(registry, { cluster: input.cluster, scripts: input.scripts }, (access) =>
        approveNodes(registry, access, input, ourName()),
      ),
    proveNodesServe: (input: { cluster: string; nodes: string[]; soakMs: number; timeoutMs: number }) =>
      withCluster(registry, { cluster: input.cluster }, (access) => proveNodesServe(registry, access, input)),
  };
}

export type NodeCertificateActivities = ReturnType<typeof createNodeCertificateActivities>;
