import type { PriorFaults } from '../../domain/run/postconditions/kubelet.ts';
import type { VerificationResult } from '../../domain/run/postconditions/postcondition.ts';
import type { KubeletRestartActivities } from '../../domain/runbooks/kubelet-restart/activities.ts';
import { verifyKubeletServing } from '../../domain/runbooks/kubelet-restart/postconditions.ts';
import { parseMirrorPods } from '../cluster/parse-objects.ts';
import { readNodeStatus } from '../cluster/read-nodes.ts';
import { type ClusterAccess, withApi } from '../connections/api/cluster-api.ts';
import type { Kubernetes } from '../connections/api/kubernetes.ts';
import { listMirrorPods } from '../connections/objects/reads.ts';
import { failure, messageOf } from '../failure.ts';
import { concludeRun } from '../kubelet/back-up.ts';
import { observeNode } from '../kubelet/observe-kubelet.ts';
import { waitUntilStable } from '../wait-until-stable.ts';

const POLL_MS = 1000;

type Activity = KubeletRestartActivities['proveKubeletServes'];

/** Also marks the run as finished on the node, so that its directory is not mistaken for a killed run's leftovers. */
export async function proveKubeletServes(
  access: ClusterAccess,
  { soakMs, timeoutMs, ...run }: Parameters<Activity>[0],
): ReturnType<Activity> {
  const { node } = run;
  const { signal } = access;
  const { proofs } = await withApi(access, (api) =>
    waitUntilStable(
      () => checkOnce(api, access, run),
      (missing) =>
        failure('NotYetHealthy', `${node} failed verification after ${timeoutMs / 1000} s: ${missing}`),
      { soakMs, timeoutMs, pollMs: POLL_MS, signal },
    ),
  );
  const { changed } = await concludeRun(access, { ...run, how: 'healed' });
  return { changed, sentence: `the kubelet on ${node} is healthy`, proofs };
}

/** A failed check counts as unmet; the next one may succeed. */
async function checkOnce(
  api: Kubernetes,
  { cluster, transport, signal }: ClusterAccess,
  { node, runId, etcdWasUnhealthy }: PriorFaults & { node: string; runId: string },
): Promise<VerificationResult> {
  try {
    const requestedAt = Date.now();
    const [observed, status, pods] = await Promise.all([
      observeNode(transport, node, { signal, runId }),
      readNodeStatus(api, node),
      listMirrorPods(api, node),
    ]);
    return verifyKubeletServing(
      { ...observed, node: status, mirrorPods: parseMirrorPods(pods) },
      {
        etcdWasUnhealthy,
        isMaster: Object.hasOwn(cluster.masters, node),
        // The node's clock was read after ours, so the kubelet's start time may be underestimated, never overestimated.
        apiAheadMs: requestedAt + api.clockOffsetMs() - Date.parse(observed.kubelet.nodeTime),
      },
    );
  } catch (error) {
    signal.throwIfAborted();
    return { proofs: [], missing: [messageOf(error)] };
  }
}
