import { readBackupStatus } from '../backups/read-status.ts';
import { type ClusterRegistry, withCluster } from '../cluster-registry.ts';
import type { ObserveActivities } from '../contract.ts';
import { observeBeforeRestart } from '../kubelet/observe-before-restart.ts';
import { observeNode } from '../kubelet/observe-kubelet.ts';
import { verifyKubeletRecovery } from '../kubelet/verify-recovery.ts';
import { verifyPlatform } from '../platform/verify-platform.ts';
import { observeControlPlane } from './observe-control-plane.ts';
import { createPolicyActivities } from './read-policy.ts';

export function createObserveActivities(registry: ClusterRegistry): ObserveActivities {
  return {
    ...createPolicyActivities(registry.inventory),
    observeControlPlane: (input) =>
      withCluster(registry, input, async ({ cluster, transport, signal }) => {
        const { beforeRestartOf: node } = input;
        const short =
          node === undefined ? undefined : await observeBeforeRestart(cluster, transport, node, signal);
        if (short) return short;
        const [observation, backups] = await Promise.all([
          observeControlPlane(cluster, transport, signal, input),
          input.briefIfWell ? readBackupStatus({ cluster, transport, signal }) : undefined,
        ]);
        return { ...observation, ...(backups && { backups }) };
      }),
    observeKubelet: ({ cluster: name, node }) =>
      withCluster(registry, { cluster: name, nodes: [node] }, async ({ transport, signal }) => {
        return (await observeNode(transport, node, { signal })).kubelet;
      }),
    // Observations can run any of cpr's scripts; only mutating activities are bound to the approved ones.
    verifyKubeletRecovery: (input) =>
      withCluster(
        registry,
        { cluster: input.cluster, nodes: [input.node] },
        ({ cluster, transport, signal }) => verifyKubeletRecovery(cluster, transport, input, signal),
      ),
    verifyPlatform: (input) =>
      withCluster(registry, { cluster: input.cluster, nodes: [input.node] }, (access) =>
        verifyPlatform(access, input),
      ),
  };
}
