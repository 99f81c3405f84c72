import {
  certificateFault,
  proveGraduated,
  proveRecovered,
  proveServing,
} from '../../domain/kubelet-auth-recovery/proof.ts';
import type { Proved } from '../../domain/run/proof/claims.ts';
import { parseMirrorPods } from '../cluster/parse-objects.ts';
import { readNodeStatus } from '../cluster/read-nodes.ts';
import { withApi } from '../connections/api/cluster-api.ts';
import type { Kubernetes } from '../connections/api/kubernetes.ts';
import type { ClusterConnection } from '../connections/cluster.ts';
import type { NodeLane } from '../connections/node/lane.ts';
import { listMirrorPods } from '../connections/objects/reads.ts';
import type { VerifyInput, VerifyResult } from '../contract.ts';
import { failure, messageOf } from '../failure.ts';
import { untilHeld } from '../until-held.ts';
import { lookAtNode } from './observe-kubelet.ts';
import type { NodeLook } from './parse/kubelet.ts';

const POLL_MS = 700;

/**
 * Waits until all success criteria have held continuously for `soakMs`. Throws `NotYetHealthy` or `IdentityMissing`
 * with the unmet criteria.
 */
export async function verifyKubeletRecovery(
  cluster: ClusterConnection,
  lane: NodeLane,
  input: VerifyInput,
  signal: AbortSignal,
): Promise<VerifyResult> {
  return await withApi({ cluster, lane, signal }, async (api) => {
    const lookOnce = () => look(api, lane, input, signal);
    const waiting = { ...input, pollMs: POLL_MS, signal };
    const { proofs, seen } = await untilHeld(
      lookOnce,
      (missing, last) => notYet(input, missing, last),
      waiting,
    );
    return { proofs, evidence: seen!.kubelet };
  });
}

interface Look extends Proved {
  /** Absent if the check failed, in which case `missing` is not empty. */
  seen?: NodeLook;
}

/** A failed check counts as unmet; the next one may succeed. */
async function look(api: Kubernetes, lane: NodeLane, input: VerifyInput, signal: AbortSignal): Promise<Look> {
  try {
    const asked = Date.now();
    const [seen, node, pods] = await Promise.all([
      lookAtNode(lane, input.node, { signal, runId: input.runId }),
      readNodeStatus(api, input.node),
      listMirrorPods(api, input.node),
    ]);
    const prove = { graduated: proveGraduated, recovered: proveRecovered, serving: proveServing }[
      input.stage
    ];
    // The node's clock was read after ours, so the kubelet's start time may be underestimated, never overestimated.
    const apiAheadMs = asked + api.clockOffsetMs() - Date.parse(seen.kubelet.nodeTime);
    const mirrorPods = parseMirrorPods(pods);
    return { ...prove({ ...seen, node, mirrorPods }, { ...input, apiAheadMs }), seen };
  } catch (error) {
    signal.throwIfAborted();
    return { proofs: [], missing: [messageOf(error)] };
  }
}

function notYet({ node, timeoutMs, stage }: VerifyInput, missing: string, { seen }: Look): Error {
  const { clientCertificate, nodeTime } = seen?.kubelet ?? {};
  const hasNoIdentity =
    stage !== 'serving' &&
    clientCertificate &&
    certificateFault(clientCertificate, node, nodeTime ?? '') !== undefined;
  return failure(
    hasNoIdentity ? 'IdentityMissing' : 'NotYetHealthy',
    `could not verify that ${node} is healthy within ${timeoutMs / 1000} s: ${missing}`,
  );
}
