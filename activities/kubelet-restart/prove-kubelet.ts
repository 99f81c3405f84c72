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

/** Then nobody takes the run's directory on the node for what a killed run has left. */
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
        failure('NotYetHealthy', `${node} is not proved healthy after ${timeoutMs / 1000} s: ${missing}`),
      { soakMs, timeoutMs, pollMs: POLL_MS, signal },
    ),
  );
  const { changed } = await concludeRun(reach, { ...run, how: 'healed' });
  return { changed, sentence: `the kubelet on ${node} serves`, proofs };
}

/** A look that fails proves nothing, but the next one may. */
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
        // The node's time was read later than ours, so its kubelet's start may seem earlier than it was, but never later.
        apiAheadMs: asked + api.clockOffsetMs() - Date.parse(seen.kubelet.nodeTime),
      },
    );
  } catch (error) {
    signal.throwIfAborted();
    return { proofs: [], missing: [messageOf(error)] };
  }
}
