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
    {
      claim: 'the kubelet responds on port 10248',
      fault:
        healthz === 'answers'
          ? undefined
          : `probe result: ${healthz === 'silent' ? 'no response' : (healthz ?? 'unknown')}`,
    },
    {
      claim: 'the container runtime responds',
      fault:
        runtime === 'answers'
          ? undefined
          : `probe result: ${runtime === 'silent' ? 'no response' : (runtime ?? 'unknown')}`,
    },
    // Worker nodes can have static pods too.
    ...(mirrorPods && (isMaster || manifests.length > 0) ? [mirrorPods] : []),
    ...(isMaster ? controlPlane : []),
  ]);
}
