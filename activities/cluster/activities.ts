import { type ClusterAccess, reachCluster } from '../cluster-access.ts';
import type { ObserveActivities } from '../contract.ts';
import { lookBeforeRestart } from '../kubelet/look-before-restart.ts';
import { lookAtNode } from '../kubelet/observe-kubelet.ts';
import { verifyKubeletRecovery } from '../kubelet/verify-recovery.ts';
import { verifyPlatform } from '../platform/verify-platform.ts';
import { observeControlPlane } from './observe-control-plane.ts';
import { createPolicyActivities } from './read-policy.ts';

export function createObserveActivities(access: ClusterAccess): ObserveActivities {
  return {
    ...createPolicyActivities(access.inventory),
    observeControlPlane: (input) =>
      reachCluster(access, input, async ({ cluster, lane, signal }) => {
        const { beforeRestartOf: node } = input;
        const short = node === undefined ? undefined : await lookBeforeRestart(cluster, lane, node, signal);
        return short ?? (await observeControlPlane(cluster, lane, signal, input));
      }),
    observeKubelet: ({ cluster: name, node }) =>
      reachCluster(access, { cluster: name, nodes: [node] }, async ({ lane, signal }) => {
        return (await lookAtNode(lane, node, { signal })).kubelet;
      }),
    // Observations can run any of cpr's scripts; only mutating activities are bound to the approved ones.
    verifyKubeletRecovery: (input) =>
      reachCluster(access, { cluster: input.cluster, nodes: [input.node] }, ({ cluster, lane, signal }) =>
        verifyKubeletRecovery(cluster, lane, input, signal),
      ),
    verifyPlatform: (input) =>
      reachCluster(access, { cluster: input.cluster, nodes: [input.node] }, (reach) =>
        verifyPlatform(reach, input),
      ),
  };
}
