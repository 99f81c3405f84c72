import type { ClientCsr, Observation } from '../observation.ts';
import { valueOf } from '../reading.ts';
import type { ObservedKubelet } from './classification/classes.ts';
import { kubeletStartOnApiClock } from './clocks.ts';
import { mismatchesOf } from './csr.ts';
import { csrPredicate } from './names.ts';

/** CSRs that the running kubelet may have submitted: those created after it started. */
export function kubeletCsrs({ master, kubelet, observation }: ObservedKubelet): ClientCsr[] {
  const since = kubeletStartOnApiClock(kubelet, observedOnApiClock(observation));
  return matchingCsrs(observation, master.name).filter((csr) => Date.parse(csr.createdAt) >= since);
}

/** The API server's clock minus the cpr worker's. */
export function apiAheadMs({ api }: Pick<Observation, 'api'>): number {
  return valueOf(api)?.clockAheadMs ?? 0;
}

/** When the observation started, in ms on the API server's clock. */
export function observedOnApiClock(observation: Pick<Observation, 'at' | 'api'>): number {
  return Date.parse(observation.at) + apiAheadMs(observation);
}

/** Every CSR, in any state, that this node's kubelet could have submitted with its bootstrap credential. */
export function matchingCsrs(observation: Observation, node: string): ClientCsr[] {
  return (valueOf(observation.csrs) ?? []).filter(
    (csr) => mismatchesOf(csr, csrPredicate(node)).length === 0,
  );
}
