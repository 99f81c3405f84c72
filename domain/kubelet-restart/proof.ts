import { prove, type Proved } from '../run/proof/claims.ts';
import { carryingClaims, type PriorFaults, type ProofSeen, runningClaims } from '../run/proof/kubelet.ts';

/** Verifies that the current kubelet process is serving. Anything written before it started does not count. */
export function proveServes(
  seen: ProofSeen,
  { isMaster, ...known }: PriorFaults & { isMaster: boolean; apiAheadMs: number },
): Proved {
  const { unit, healthz, runtime, manifests } = seen.kubelet;
  // A kubelet that never started has not renewed its Lease either.
  const restarted = { since: unit.startedAt ?? seen.kubelet.nodeTime, ...known };
  const [mirrorPods, ...controlPlane] = carryingClaims(seen, restarted);
  return prove([
    ...runningClaims(seen, restarted),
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
