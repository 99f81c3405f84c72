import type { KubeletRestartActs } from '../../domain/kubelet-restart/acts.ts';
import { proveServes } from '../../domain/kubelet-restart/proof.ts';
import type { Proved } from '../../domain/run/proof/claims.ts';
import type { PriorFaults } from '../../domain/run/proof/kubelet.ts';
import { parseMirrorPods } from '../cluster/parse-objects.ts';
import { readNodeStatus } from '../cluster/read-nodes.ts';
import { type Reach, withApi } from '../connections/api/cluster-api.ts';
import type { Kubernetes } from '../connections/api/kubernetes.ts';
import { listMirrorPods } from '../connections/objects/reads.ts';
import { failure, messageOf } from '../failure.ts';
import { concludeRun } from '../kubelet/back-up.ts';
import { lookAtNode } from '../kubelet/observe-kubelet.ts';
import { untilHeld } from '../until-held.ts';

const POLL_MS = 1000;

type Act = KubeletRestartActs['proveKubeletServes'];

/** Also marks the run as finished on the node, so that its directory is not mistaken for a killed run's leftovers. */
export async function proveKubeletServes(
  reach: Reach,
  { soakMs, timeoutMs, ...run }: Parameters<Act>[0],
): ReturnType<Act> {
  const { node } = run;
  const { signal } = reach;
  const { proofs } = await withApi(reach, (api) =>
    untilHeld(
      () => look(api, reach, run),
      (missing) =>
        failure(
          'NotYetHealthy',
          `could not verify that ${node} is healthy within ${timeoutMs / 1000} s: ${missing}`,
        ),
      { soakMs, timeoutMs, pollMs: POLL_MS, signal },
    ),
  );
  const { changed } = await concludeRun(reach, { ...run, how: 'healed' });
  return { changed, sentence: `the kubelet on ${node} is healthy`, proofs };
}

/** A failed check counts as unmet; the next one may succeed. */
async function look(
  api: Kubernetes,
  { cluster, lane, signal }: Reach,
  { node, runId, etcdWasUnhealthy }: PriorFaults & { node: string; runId: string },
): Promise<Proved> {
  try {
    const asked = Date.now();
    const [seen, status, pods] = await Promise.all([
      lookAtNode(lane, node, { signal, runId }),
      readNodeStatus(api, node),
      listMirrorPods(api, node),
    ]);
    return proveServes(
      { ...seen, node: status, mirrorPods: parseMirrorPods(pods) },
      {
        etcdWasUnhealthy,
        isMaster: Object.hasOwn(cluster.masters, node),
        // The node's clock was read after ours, so the kubelet's start time may be underestimated, never overestimated.
        apiAheadMs: asked + api.clockOffsetMs() - Date.parse(seen.kubelet.nodeTime),
      },
    );
  } catch (error) {
    signal.throwIfAborted();
    return { proofs: [], missing: [messageOf(error)] };
  }
}
