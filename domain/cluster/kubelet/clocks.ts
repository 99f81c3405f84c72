import type { KubeletEvidence } from '../observation.ts';

/** Object timestamps use the API server's clock, kubelet timestamps the node's. Both are compared on the former. */

/** Both timestamps are truncated to seconds, so each may be off by almost one. */
const toleranceMs = 1000;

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
