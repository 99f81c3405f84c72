import { observedOnApiClock } from './kubelet/kubelet-csrs.ts';
import type { MasterObservation, Observation } from './observation.ts';
import { valueOf } from './reading.ts';

/** An API server becomes ready within this time after its pod starts. */
const startsWithinMs = 60_000;

/**
 * Whether the API server is not ready only because it just started, shown by a recent pod status update. A dead kubelet
 * never updates the status.
 */
export function isApiServerStarting(
  { name, apiServer, mirrorPods }: Pick<MasterObservation, 'name' | 'apiServer' | 'mirrorPods'>,
  observation: Pick<Observation, 'at' | 'api'>,
): boolean {
  if (!apiServer.known || apiServer.value.healthy) return false;
  const pod = (valueOf(mirrorPods) ?? []).find((one) => one.name === `kube-apiserver-${name}`);
  return observedOnApiClock(observation) - Date.parse(pod?.statusTime ?? '') < startsWithinMs;
}

export function isAnotherStarting(observation: Observation, node: string): boolean {
  return observation.masters.some((one) => one.name !== node && isApiServerStarting(one, observation));
}
