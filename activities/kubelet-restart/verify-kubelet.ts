import type { ActivityResult, RunRef } from '../../domain/run/activities.ts';
import type { PriorFaults } from '../../domain/run/postconditions/kubelet.ts';
import { verifyKubeletServing } from '../../domain/runbooks/kubelet-restart/postconditions.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';
import { concludeRun } from '../kubelet/back-up.ts';
import { type Criteria, waitUntilVerified } from '../kubelet/verify-recovery.ts';

const POLL_MS = 1000;

/** Also marks the run as finished on the node, so that its directory is not mistaken for a killed run's leftovers. */
export async function proveKubeletServes(
  access: ClusterAccess,
  input: RunRef & PriorFaults & { soakMs: number; timeoutMs: number },
): Promise<ActivityResult & { proofs: string[] }> {
  const { node, etcdWasUnhealthy } = input;
  const isMaster = Object.hasOwn(access.cluster.masters, node);
  const verify: Criteria['verify'] = (observed, apiAheadMs) =>
    verifyKubeletServing(observed, { etcdWasUnhealthy, isMaster, apiAheadMs });
  const { proofs } = await waitUntilVerified(access, { ...input, pollMs: POLL_MS }, { verify });
  const { changed } = await concludeRun(access, { ...input, how: 'healed' });
  return { changed, sentence: `the kubelet on ${node} is healthy`, proofs };
}
