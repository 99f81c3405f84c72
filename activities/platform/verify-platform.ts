import { provePlatform } from '../../domain/run/proof/platform.ts';
import { observeControlPlane } from '../cluster/observe-control-plane.ts';
import type { Reach } from '../connections/api/cluster-api.ts';
import type { ObserveActivities } from '../contract.ts';
import { failure } from '../failure.ts';
import { untilHeld } from '../until-held.ts';

/** Operators take minutes to settle; polling more often would only add load. */
const POLL_MS = 5000;

/** Waits until the operators have been continuously stable for the node for `soakMs`. */
export async function verifyPlatform(
  { cluster, lane, signal }: Reach,
  { node, unwellBefore, ...input }: Parameters<ObserveActivities['verifyPlatform']>[0],
): ReturnType<ObserveActivities['verifyPlatform']> {
  const look = async () =>
    provePlatform(await observeControlPlane(cluster, lane, signal), node, unwellBefore);
  const after = `after ${input.timeoutMs / 60_000} minutes`;
  const notYet = (missing: string) =>
    failure('NotYetHealthy', `the operators have not settled for ${node} ${after}: ${missing}`);
  const { proofs } = await untilHeld(look, notYet, { ...input, pollMs: POLL_MS, signal });
  return { proofs };
}
