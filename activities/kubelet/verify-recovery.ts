import type { VerificationResult } from '../../domain/run/postconditions/postcondition.ts';
import {
  certificateFault,
  verifyFinalized,
  verifyNodeServing,
  verifyRecovered,
} from '../../domain/runbooks/kubelet-auth-recovery/postconditions.ts';
import { parseMirrorPods } from '../cluster/parse-objects.ts';
import { readNodeStatus } from '../cluster/read-nodes.ts';
import { withApi } from '../connections/api/cluster-api.ts';
import type { Kubernetes } from '../connections/api/kubernetes.ts';
import type { ClusterConnection } from '../connections/cluster.ts';
import type { NodeTransport } from '../connections/node/transport.ts';
import { listMirrorPods } from '../connections/objects/reads.ts';
import type { VerifyInput, VerifyResult } from '../contract.ts';
import { failure, messageOf } from '../failure.ts';
import { waitUntilStable } from '../wait-until-stable.ts';
import { observeNode } from './observe-kubelet.ts';
import type { NodeObservation } from './parse/kubelet.ts';

const POLL_MS = 700;

/**
 * Waits until all success criteria have held continuously for `soakMs`. Throws `NotYetHealthy` or `IdentityMissing`
 * with the unmet criteria.
 */
export async function verifyKubeletRecovery(
  cluster: ClusterConnection,
  transport: NodeTransport,
  input: VerifyInput,
  signal: AbortSignal,
): Promise<VerifyResult> {
  return await withApi({ cluster, transport, signal }, async (api) => {
    const poll = () => checkOnce(api, transport, input, signal);
    const waiting = { ...input, pollMs: POLL_MS, signal };
    const { proofs, seen } = await waitUntilStable(
      poll,
      (missing, last) => timeoutError(input, missing, last),
      waiting,
    );
    return { proofs, evidence: seen!.kubelet };
  });
}

interface CheckResult extends VerificationResult {
  /** Absent if the check failed, in which case `missing` is not empty. */
  seen?: NodeObservation;
}

/** A failed check counts as unmet; the next one may succeed. */
async function checkOnce(
  api: Kubernetes,
  transport: NodeTransport,
  input: VerifyInput,
  signal: AbortSignal,
): Promise<CheckResult> {
  try {
    const requestedAt = Date.now();
    const [seen, node, pods] = await Promise.all([
      observeNode(transport, input.node, { signal, runId: input.runId }),
      readNodeStatus(api, input.node),
      listMirrorPods(api, input.node),
    ]);
    const verify = { graduated: verifyFinalized, recovered: verifyRecovered, serving: verifyNodeServing }[
      input.stage
    ];
    // The node's clock was read after ours, so the kubelet's start time may be underestimated, never overestimated.
    const apiAheadMs = requestedAt + api.clockOffsetMs() - Date.parse(seen.kubelet.nodeTime);
    const mirrorPods = parseMirrorPods(pods);
    return { ...verify({ ...seen, node, mirrorPods }, { ...input, apiAheadMs }), seen };
  } catch (error) {
    signal.throwIfAborted();
    return { proofs: [], missing: [messageOf(error)] };
  }
}

function timeoutError(
  { node, timeoutMs, stage }: VerifyInput,
  missing: string,
  { seen }: CheckResult,
): Error {
  const { clientCertificate, nodeTime } = seen?.kubelet ?? {};
  const hasNoIdentity =
    stage !== 'serving' &&
    clientCertificate &&
    certificateFault(clientCertificate, node, nodeTime ?? '') !== undefined;
  return failure(
    hasNoIdentity ? 'IdentityMissing' : 'NotYetHealthy',
    `${node} failed verification after ${timeoutMs / 1000} s: ${missing}`,
  );
}
