import type { NodeRef } from '../../../domain/run/activities.ts';
import { verifyPlatformOperators } from '../../../domain/run/postconditions/platform.ts';
import { failure } from '../../common/failure.ts';
import { waitLimit, waitUntilStable } from '../../common/wait-until-stable.ts';
import type { ClusterAccess } from '../../connections/api/cluster-api.ts';
import { observeControlPlane } from '../control-plane/observe-control-plane.ts';

/** Operators take minutes to settle; polling more often would only add load. */
const POLL_MS = 5000;

/** Waits until the operators have been continuously stable for the node for `soakMs`. */
export async function verifyPlatform(
  { cluster, transport, signal }: ClusterAccess,
  { node, unwellBefore, ...input }: NodeRef & { soakMs: number; timeoutMs: number; unwellBefore?: string[] },
): Promise<{ proofs: string[] }> {
  const checkOnce = async () =>
    verifyPlatformOperators(await observeControlPlane(cluster, transport, signal), node, unwellBefore);
  const after = `after ${waitLimit(input.timeoutMs) / 60_000} minutes`;
  const timeoutError = (missing: string) =>
    failure('NotYetHealthy', `the operators have not settled for ${node} ${after}: ${missing}`);
  const { proofs } = await waitUntilStable(checkOnce, timeoutError, {
    ...input,
    pollMs: POLL_MS,
    signal,
    goal: 'for the operators to settle',
  });
  return { proofs };
}
