import type { KubeletEvidence } from '../../../domain/cluster/kubelet/evidence.ts';
import { onPlatform, platformOf } from '../../../domain/platform/index.ts';
import type { ActivityResult, RunRef } from '../../../domain/run/activities.ts';
import type { VerificationObservation } from '../../../domain/run/postconditions/kubelet.ts';
import type { VerificationResult } from '../../../domain/run/postconditions/postcondition.ts';
import type { PriorFaults } from '../../../domain/run/prior-faults.ts';
import {
  certificateFault,
  verifyFinalized,
  verifyNodeServing,
  verifyRecovered,
} from '../../../domain/runbooks/kubelet-auth-recovery/postconditions.ts';
import { failure, messageOf } from '../../common/failure.ts';
import { type SoakTimes, waitLimit, waitUntilStable } from '../../common/wait-until-stable.ts';
import { type ClusterAccess, withApi } from '../../connections/api/cluster-api.ts';
import type { Kubernetes } from '../../connections/api/kubernetes.ts';
import type { ClusterConnection } from '../../connections/cluster.ts';
import type { NodeTransport } from '../../connections/node/transport.ts';
import { listMirrorPods } from '../../connections/objects/reads.ts';
import { parseMirrorPods } from '../control-plane/parse/objects.ts';
import { readNodeStatus } from '../control-plane/read-nodes.ts';
import { watchForEtcdFault } from '../etcd/hidden-fault.ts';
import { observeNode } from './observe-kubelet.ts';

export interface VerifyInput extends Omit<RunRef, 'scripts'>, PriorFaults {
  /** The approved server. The kubelet's kubeconfig must point to it. */
  server: string;
  /** The kubelet's start time, in ISO 8601. Mirror pod statuses must be newer. */
  since: string;
  soakMs: number;
  timeoutMs: number;
  /**
   * `recovered`: identity, Lease, Ready condition and mirror pods are healthy. `graduated`: in addition, cpr left
   * nothing behind. `serving`: like `recovered`, but the kubelet still uses an identity that is not its own.
   */
  stage: VerificationLevel;
  /** A non-expiring bootstrap kubeconfig cannot be created now, so it is not checked. */
  bootstrapOwed?: true;
}

export type VerificationLevel = 'recovered' | 'graduated' | 'serving';

export interface VerifyResult extends Pick<ActivityResult, 'remainingFault'> {
  /** One sentence per verified condition. */
  proofs: string[];
  evidence: KubeletEvidence;
}

const POLL_MS = 700;

const verifiers = { graduated: verifyFinalized, recovered: verifyRecovered, serving: verifyNodeServing };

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
  const criteria: Criteria = {
    verify: (observed, apiAheadMs) =>
      verifiers[input.stage](observed, { ...input, ...onPlatform(cluster), apiAheadMs }),
    verifyOnNode: (observed) =>
      verifiers[input.stage](observed, { ...input, ...onPlatform(cluster), cannotReport: true }),
    lacksIdentity: ({ clientCertificate, nodeTime }) =>
      input.stage !== 'serving' && certificateFault(clientCertificate, input.node, nodeTime) !== undefined,
  };
  const access = { cluster, transport, signal };
  const { proofs, kubelet, remainingFault } = await waitUntilVerified(
    access,
    { ...input, pollMs: POLL_MS },
    criteria,
  );
  return { proofs, evidence: kubelet!, ...(remainingFault && { remainingFault }) };
}

export interface Criteria {
  /** `apiAheadMs`: API server time minus node time. */
  verify: (observed: VerificationObservation, apiAheadMs: number) => VerificationResult;
  /** Replaces `verify` if the repair reveals an etcd fault, which keeps the kubelet's own API server down. */
  verifyOnNode: (observed: VerificationObservation) => VerificationResult;
  /** Whether a timeout is reported as `IdentityMissing` rather than `NotYetHealthy`. */
  lacksIdentity?: (kubelet: KubeletEvidence) => boolean;
}

interface CheckResult extends VerificationResult, Pick<ActivityResult, 'remainingFault'> {
  /** Absent if the check failed, in which case `missing` is not empty. */
  kubelet?: KubeletEvidence;
}

/** Polls a node until the criteria have held for `soakMs`. A failed check counts as unmet; the next may succeed. */
export function waitUntilVerified(
  access: ClusterAccess,
  {
    node,
    runId,
    cannotReport,
    ...timing
  }: Omit<RunRef, 'scripts'> & PriorFaults & SoakTimes & { pollMs: number },
  { verify, verifyOnNode, lacksIdentity }: Criteria,
): Promise<CheckResult> {
  const { cluster, transport, signal } = access;
  const needsOwnMember =
    platformOf(cluster).members.apiServerUsesLocalMember && Object.hasOwn(cluster.masters, node);
  const findEtcdFault = watchForEtcdFault(access, [node]);
  let remainingFault: string | undefined;
  const checkOnce = async (api: Kubernetes): Promise<CheckResult> => {
    try {
      const requestedAt = Date.now();
      const [seen, status, pods] = await Promise.all([
        observeNode(transport, node, { signal, runId }),
        readNodeStatus(api, node),
        listMirrorPods(api, node),
      ]);
      const { kubelet } = seen;
      // The node's clock was read after ours, so the kubelet's start time may be underestimated, never overestimated.
      const apiAheadMs = requestedAt + api.clockOffsetMs() - Date.parse(kubelet.nodeTime);
      const observed = { ...seen, node: status, mirrorPods: parseMirrorPods(pods) };
      const result = verify(observed, apiAheadMs);
      const mayBeHidden = needsOwnMember && result.missing.length > 0 && !seen.etcd.healthy;
      remainingFault = mayBeHidden ? (remainingFault ?? (await findEtcdFault())) : undefined;
      return remainingFault ? { ...verifyOnNode(observed), kubelet, remainingFault } : { ...result, kubelet };
    } catch (error) {
      signal.throwIfAborted();
      return { proofs: [], missing: [messageOf(error)] };
    }
  };
  const timeoutError = (missing: string, { kubelet }: CheckResult) =>
    failure(
      kubelet && lacksIdentity?.(kubelet) ? 'IdentityMissing' : 'NotYetHealthy',
      `${node} failed verification after ${waitLimit(timing.timeoutMs) / 1000} s: ${missing}`,
    );
  return withApi(access, (api) =>
    waitUntilStable(() => checkOnce(api), timeoutError, {
      ...timing,
      signal,
      goal: `for the status of ${node}`,
      restored: cannotReport ? undefined : `the kubelet on ${node} works`,
    }),
  );
}
