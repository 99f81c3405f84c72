import type { MasterObservation } from '../../../domain/cluster/observation.ts';
import type { NodeRef } from '../../../domain/run/activities.ts';
import { readBackupStatus } from '../../backups/storage.ts';
import { bindTo, type ClusterRegistry, withCluster } from '../../common/cluster-registry.ts';
import type { ClusterAccess } from '../../connections/api/cluster-api.ts';
import { queryMember } from '../etcd/observe/observe-member.ts';
import { observeBeforeRestart } from '../kubelet/observe-before-restart.ts';
import { observeNode } from '../kubelet/observe-kubelet.ts';
import { type VerifyInput, verifyKubeletRecovery } from '../kubelet/verify-recovery.ts';
import { verifyPlatform } from '../platform/verify-platform.ts';
import { observeControlPlane, type ObserveOptions } from './observe-control-plane.ts';
import { createPolicyActivities } from './read-policy.ts';

export function createObserveActivities(registry: ClusterRegistry) {
  // Observations can run any of cpr's scripts; only mutating activities are bound to the approved ones.
  const onNode = bindTo(registry, ({ cluster, node }: NodeRef) => ({ cluster, nodes: [node] }));
  return {
    ...createPolicyActivities(registry.inventory),
    /**
     * Reads the state of the entire control plane. Anything unreadable is `unknown`, not an error.
     * `beforeRestartOf`: if everything else is healthy, read only what could block a kubelet restart on that node.
     */
    observeControlPlane: (input: ObserveOptions & { cluster: string; beforeRestartOf?: string }) =>
      withCluster(registry, input, async ({ cluster, transport, signal }) => {
        const { beforeRestartOf: node } = input;
        const short =
          node === undefined ? undefined : await observeBeforeRestart(cluster, transport, node, signal);
        if (short) return short;
        const access = { cluster, transport, signal };
        const [observation, backups] = await Promise.all([
          observeControlPlane(cluster, transport, signal, input),
          input.briefIfWell || input.withDetails ? readBackupStatus(access) : undefined,
        ]);
        if (input.withDetails)
          await Promise.all(observation.masters.map((master) => addReach(access, master)));
        return { ...observation, ...(backups && { backups }) };
      }),
    /** Reads only the node's local state, over SSH. */
    observeKubelet: onNode(
      async ({ transport, signal }, { node }) => (await observeNode(transport, node, { signal })).kubelet,
    ),
    verifyKubeletRecovery: onNode(({ cluster, transport, signal }, input: VerifyInput) =>
      verifyKubeletRecovery(cluster, transport, input, signal),
    ),
    verifyPlatform: onNode(verifyPlatform),
  };
}

/** The standard observation does not ask a member whether it reaches the others. */
async function addReach(access: ClusterAccess, { name, member }: MasterObservation): Promise<void> {
  if (member?.members.known) member.reach = (await queryMember(access, name)).reach;
}
