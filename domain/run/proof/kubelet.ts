import type { KubeletEvidence } from '../../cluster/kubelet-evidence.ts';
import { isLeaseFresh } from '../../cluster/kubelet/identity.ts';
import { mirrorGaps } from '../../cluster/kubelet/mirror-pods.ts';
import type { Health, MasterObservation, MirrorPod, NodeStatus } from '../../cluster/observation.ts';
import { type Claim, faultOf } from './claims.ts';

/** One look at a node whose kubelet was restarted. */
export interface ProofSeen {
  kubelet: KubeletEvidence;
  node: NodeStatus;
  mirrorPods: MirrorPod[];
  /** The restart must not have broken these. */
  etcd: Health;
  apiServer: Health;
}

export interface PriorFaults {
  /** The node's etcd member had already failed. That is for EtcdRecovery, which needs a working kubelet first. */
  etcdWasUnhealthy?: true | undefined;
}

export function priorFaultsOf(master: MasterObservation | undefined): PriorFaults {
  return master?.etcd.known && !master.etcd.value.healthy ? { etcdWasUnhealthy: true } : {};
}

export interface Restarted extends PriorFaults {
  /** The kubelet's start by the node's clock, ISO 8601: anything older proves nothing about the restart. */
  since: string;
  /** API server's time minus the node's: the status of a pod has the one, the start and the lease have the other. */
  apiAheadMs?: number;
}

/** Of any node. */
export function runningClaims(
  { kubelet: { unit, nodeTime }, node }: Pick<ProofSeen, 'kubelet' | 'node'>,
  { since }: Restarted,
): Claim[] {
  return [
    {
      claim: 'the kubelet runs',
      fault:
        unit.activeState === 'active' && unit.subState === 'running'
          ? undefined
          : `it is ${unit.activeState}/${unit.subState}`,
    },
    {
      claim: 'it renews its lease',
      fault: isLeaseFresh(node.leaseRenewedAt, nodeTime, since)
        ? undefined
        : `last renewed ${node.leaseRenewedAt ?? 'never'}`,
    },
    {
      claim: 'its Node is Ready',
      fault: node.ready === 'True' ? undefined : `${node.ready} (${node.readyReason})`,
    },
  ];
}

/** Of a master: it carries its part of the control plane. */
export function carryingClaims(
  { kubelet, node, mirrorPods, etcd, apiServer }: ProofSeen,
  { since, apiAheadMs = 0, etcdWasUnhealthy }: Restarted,
): Claim[] {
  const manifests = kubelet.manifests.filter(({ file }) => !etcdWasUnhealthy || file !== 'etcd-pod.yaml');
  const gaps = mirrorGaps(
    { ...kubelet, manifests },
    mirrorPods,
    statusNewerThan(node, shifted(since, apiAheadMs)),
  );
  return [
    {
      claim: `each of its ${manifests.length} ${etcdWasUnhealthy ? 'other ' : ''}manifests has its mirror pod, with a status newer than the restart`,
      // After a restart all of them usually lack the same thing, and the whole list would fill the screen.
      fault: gaps.length > 2 ? `${gaps[0]}, and ${gaps.length - 1} more` : faultOf(gaps),
    },
    ...(etcdWasUnhealthy && !etcd.healthy
      ? []
      : [{ claim: 'its etcd member is healthy', fault: etcd.healthy ? undefined : etcd.detail }]),
    { claim: 'its API server is healthy', fault: apiServer.healthy ? undefined : apiServer.detail },
  ];
}

/**
 * If the node was not Ready, a status that is older than the restart proves nothing. If it was Ready all the time, older statuses
 * are valid: a kubelet does not write a status again that is still right. But a pod that was only just created again must have
 * one.
 */
function statusNewerThan({ ready, readySince }: NodeStatus, since: string): string {
  const stayed = ready === 'True' && readySince !== undefined && Date.parse(readySince) < Date.parse(since);
  return stayed ? everBefore : since;
}

const everBefore = new Date(0).toISOString();

/** An invalid time stays invalid: then nothing is newer. */
function shifted(time: string, ms: number): string {
  const at = Date.parse(time) + ms;
  return Number.isNaN(at) ? time : new Date(at).toISOString();
}
