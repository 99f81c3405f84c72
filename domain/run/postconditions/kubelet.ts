import type { KubeletEvidence } from '../../cluster/kubelet/evidence.ts';
import { isLeaseFresh } from '../../cluster/kubelet/identity.ts';
import { mirrorGaps } from '../../cluster/kubelet/mirror-pods.ts';
import type { Health, MirrorPod, NodeStatus } from '../../cluster/observation.ts';
import type { PriorFaults } from '../prior-faults.ts';
import { faultOf, type Postcondition } from './postcondition.ts';

/** One observation of a node whose kubelet was restarted. */
export interface VerificationObservation {
  kubelet: KubeletEvidence;
  node: NodeStatus;
  mirrorPods: MirrorPod[];
  /** The restart must not have broken these. */
  etcd: Health;
  apiServer: Health;
}

export interface RestartInfo extends PriorFaults {
  /** The kubelet's start on the node's clock, ISO 8601. Older evidence does not verify the restart. */
  since: string;
  /** API server time minus node time. Pod status uses the former; the start time and the Lease use the latter. */
  apiAheadMs?: number;
}

export function kubeletRuns({ activeState, subState }: KubeletEvidence['unit']): Postcondition {
  const isRunning = activeState === 'active' && subState === 'running';
  return {
    claim: 'the kubelet is running',
    fault: isRunning ? undefined : `it is ${activeState}/${subState}`,
  };
}

export function kubeletResponds({ healthz }: KubeletEvidence): Postcondition {
  return { claim: 'the kubelet responds on port 10248', fault: probeFault(healthz) };
}

export function runtimeResponds({ runtime }: KubeletEvidence): Postcondition {
  return { claim: 'the container runtime responds', fault: probeFault(runtime) };
}

function probeFault(result = 'unknown'): string | undefined {
  if (result === 'answers') return undefined;
  return `probe result: ${result === 'silent' ? 'no response' : result}`;
}

/** Postconditions for any node. */
export function runningPostconditions(
  { kubelet: { unit, nodeTime }, node }: Pick<VerificationObservation, 'kubelet' | 'node'>,
  { since }: RestartInfo,
): Postcondition[] {
  const status = node.readyReason === '' ? node.ready : `${node.ready} (${node.readyReason})`;
  return [
    kubeletRuns(unit),
    {
      claim: 'the kubelet is renewing its Lease',
      fault: isLeaseFresh(node.leaseRenewedAt, nodeTime, since)
        ? undefined
        : `last renewed ${node.leaseRenewedAt ?? 'never'}`,
    },
    { claim: 'the Node is Ready', fault: node.ready === 'True' ? undefined : status },
  ];
}

/** Postconditions for a master: its control plane components are running. */
export function controlPlanePostconditions(
  { kubelet, node, mirrorPods, etcd, apiServer }: VerificationObservation,
  { since, apiAheadMs = 0, etcdWasUnhealthy }: RestartInfo,
): Postcondition[] {
  const manifests = kubelet.manifests.filter(({ file }) => !etcdWasUnhealthy || file !== 'etcd-pod.yaml');
  const gaps = mirrorGaps(
    { ...kubelet, manifests },
    mirrorPods,
    statusNewerThan(node, shifted(since, apiAheadMs)),
  );
  const other = etcdWasUnhealthy ? 'other ' : '';
  return [
    {
      claim: `each of the ${manifests.length} ${other}manifests has a mirror pod with a status newer than the restart`,
      // After a restart they usually all fail the same way, and the full list would fill the screen.
      fault: gaps.length > 2 ? `${gaps[0]}, and ${gaps.length - 1} more` : faultOf(gaps),
      waiting: gaps.length === 1 ? `for the mirror pods (now: ${gaps[0]})` : `for ${gaps.length} mirror pods`,
    },
    ...(etcdWasUnhealthy && !etcd.healthy
      ? []
      : [{ claim: "the node's etcd member is healthy", fault: etcd.healthy ? undefined : etcd.detail }]),
    { claim: "the node's API server is healthy", fault: apiServer.healthy ? undefined : apiServer.detail },
  ];
}

/**
 * If the node was not Ready, a status from before the restart is not evidence. If it stayed Ready, older statuses are
 * valid, because a kubelet does not rewrite a status that is still correct. A recreated pod must still have a status.
 */
function statusNewerThan({ ready, readySince }: NodeStatus, since: string): string {
  const stayedReady =
    ready === 'True' && readySince !== undefined && Date.parse(readySince) < Date.parse(since);
  return stayedReady ? epoch : since;
}

const epoch = new Date(0).toISOString();

/** An invalid time stays invalid: then nothing is newer. */
function shifted(time: string, ms: number): string {
  const at = Date.parse(time) + ms;
  return Number.isNaN(at) ? time : new Date(at).toISOString();
}
