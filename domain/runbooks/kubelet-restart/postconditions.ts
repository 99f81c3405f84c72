import {
  controlPlanePostconditions,
  type PriorFaults,
  runningPostconditions,
  type VerificationObservation,
} from '../../run/postconditions/kubelet.ts';
import { evaluatePostconditions, type VerificationResult } from '../../run/postconditions/postcondition.ts';

/** Verifies that the current kubelet process is serving. Anything written before it started does not count. */
export function verifyKubeletServing(
  observed: VerificationObservation,
  { isMaster, ...known }: PriorFaults & { isMaster: boolean; apiAheadMs: number },
): VerificationResult {
  const { unit, healthz, runtime, manifests } = observed.kubelet;
  // A kubelet that never started has not renewed its Lease either.
  const restarted = { since: unit.startedAt ?? observed.kubelet.nodeTime, ...known };
  const [mirrorPods, ...controlPlane] = controlPlanePostconditions(observed, restarted);
  return evaluatePostconditions([
    ...runningPostconditions(observed, restarted),
    { claim: 'the kubelet responds on port 10248', fault: probeFault(healthz) },
    { claim: 'the container runtime responds', fault: probeFault(runtime) },
    // Worker nodes can have static pods too.
    ...(mirrorPods && (isMaster || manifests.length > 0) ? [mirrorPods] : []),
    ...(isMaster ? controlPlane : []),
  ]);
}

function probeFault(result = 'unknown'): string | undefined {
  if (result === 'answers') return undefined;
  return `probe result: ${result === 'silent' ? 'no response' : result}`;
}
