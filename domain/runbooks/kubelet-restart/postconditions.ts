import type { KubeletEvidence } from '../../cluster/kubelet/evidence.ts';
import {
  controlPlanePostconditions,
  kubeletResponds,
  kubeletRuns,
  runningPostconditions,
  runtimeResponds,
  type VerificationObservation,
} from '../../run/postconditions/kubelet.ts';
import { evaluatePostconditions, type VerificationResult } from '../../run/postconditions/postcondition.ts';
import type { PriorFaults } from '../../run/prior-faults.ts';

/** Verifies that the current kubelet process is serving. Anything written before it started does not count. */
export function verifyKubeletServing(
  observed: VerificationObservation,
  { isMaster, ...known }: PriorFaults & { isMaster: boolean; apiAheadMs: number },
): VerificationResult {
  const { unit, manifests } = observed.kubelet;
  // A kubelet that never started has not renewed its Lease either.
  const restarted = { since: unit.startedAt ?? observed.kubelet.nodeTime, ...known };
  const [mirrorPods, ...controlPlane] = controlPlanePostconditions(observed, restarted);
  return evaluatePostconditions([
    ...runningPostconditions(observed, restarted),
    kubeletResponds(observed.kubelet),
    runtimeResponds(observed.kubelet),
    // Worker nodes can have static pods too.
    ...(mirrorPods && (isMaster || manifests.length > 0) ? [mirrorPods] : []),
    ...(isMaster ? controlPlane : []),
  ]);
}

/** For a node that cannot report to the API. A kubelet that the plan does not restart may have a fault of its own. */
export function verifyOnNode(kubelet: KubeletEvidence, restartedKubelet: boolean): VerificationResult {
  const own = restartedKubelet ? [kubeletRuns(kubelet.unit), kubeletResponds(kubelet)] : [];
  return evaluatePostconditions([...own, runtimeResponds(kubelet)]);
}
