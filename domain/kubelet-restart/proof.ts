import { prove, type Proved } from '../run/proof/claims.ts';
import { carryingClaims, type PriorFaults, type ProofSeen, runningClaims } from '../run/proof/kubelet.ts';

/** Whether the kubelet that runs now serves. What it wrote before its start proves nothing. */
export function proveServes(
  seen: ProofSeen,
  { isMaster, ...known }: PriorFaults & { isMaster: boolean; apiAheadMs: number },
): Proved {
  const { unit, healthz, runtime, manifests } = seen.kubelet;
  // One that has never started renews no lease either.
  const restarted = { since: unit.startedAt ?? seen.kubelet.nodeTime, ...known };
  const [mirrorPods, ...controlPlane] = carryingClaims(seen, restarted);
  return prove([
    ...runningClaims(seen, restarted),
    {
      claim: 'it answers on port 10248',
      fault: healthz === 'answers' ? undefined : `it is ${healthz ?? 'not known to'}`,
    },
    {
      claim: 'its container runtime answers',
      fault: runtime === 'answers' ? undefined : `it is ${runtime ?? 'not known to'}`,
    },
    // A worker may have static pods, too.
    ...(mirrorPods && (isMaster || manifests.length > 0) ? [mirrorPods] : []),
    ...(isMaster ? controlPlane : []),
  ]);
}
