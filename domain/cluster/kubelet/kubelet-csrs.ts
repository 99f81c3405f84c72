import type { ClientCsr, KubeletEvidence, Observation } from '../observation.ts';
import { valueOf } from '../reading.ts';
import type { ObservedKubelet } from './classification/classes.ts';
import { mismatchesOf } from './csr.ts';
import { csrPredicate } from './names.ts';

/**
 * Object timestamps use the API server's clock, and kubelet timestamps use the node's. These functions convert both to
 * the API server's clock before they compare them.
 */

/** Both timestamps are truncated to seconds, so each may be off by almost one. */
const toleranceMs = 1000;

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

/**
 * The earliest time the running kubelet could have submitted a CSR, in ms on the API server's clock; NaN if it is not
 * running. `apiNowMs` is that clock when the node inspection started. The node reported its time slightly later, so the
 * result may be a few seconds early, but never late. A CSR from the previous process may then match too; if two match,
 * neither is approved.
 */
export function kubeletStartOnApiClock(
  { unit, nodeTime }: Pick<KubeletEvidence, 'unit' | 'nodeTime'>,
  apiNowMs: number,
): number {
  return Date.parse(unit.startedAt ?? '') + apiNowMs - Date.parse(nodeTime) - toleranceMs;
}
