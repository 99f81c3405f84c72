import type { Observation } from '../../../domain/cluster/observation.ts';
import type { NodeRevisions } from '../../../domain/cluster/platform-view.ts';
import { known } from '../../../domain/cluster/reading.ts';
import { operandOn } from '../../../domain/diagnosis/revisions.ts';
import { secondsAfter } from './kubelet.ts';

/** The state of the kube-apiserver operator. */
export interface SimulatedRollout {
  /** The latest revision. */
  revision: number;
  /** `spec.forceRedeploymentReason`. */
  reason?: string;
  /** The master whose installer fails. It is the first in the rollout, so no master has the latest revision. */
  stuckOn?: string | undefined;
  /** The installer of any later revision fails too. */
  keepsFailing?: true;
}

/** The revision that the masters run until a rollout succeeds. */
export const installedRevision = 8;

export function describeRollout(
  observation: Observation,
  { revision, reason, stuckOn }: SimulatedRollout,
): void {
  const { masters, platform, at } = observation;
  const currentRevision = stuckOn === undefined ? revision : installedRevision;
  const error = `installer: failed to copy: mkdir /etc/kubernetes/static-pod-resources/kube-apiserver-pod-${revision}: not a directory`;
  const failed = {
    targetRevision: revision,
    lastFailedRevision: revision,
    lastFailedCount: 9,
    lastFailedReason: 'InstallerFailed',
    lastFailedTime: secondsAfter(at, -90),
    lastFailedRevisionErrors: [error],
  };
  const statusOn = (nodeName: string): NodeRevisions => ({
    nodeName,
    currentRevision,
    ...(nodeName === stuckOn ? failed : { targetRevision: 0, lastFailedRevision: 0 }),
  });
  const degraded = {
    type: 'NodeInstallerDegraded',
    status: 'True' as const,
    reason: 'InstallerPodFailed',
    message: `1 nodes are failing on revision ${revision}: ${error}`,
    since: secondsAfter(at, -1200),
  };
  const operator = {
    kind: 'kubeapiserver' as const,
    managementState: 'Managed',
    ...(reason !== undefined && { forceRedeploymentReason: reason }),
    latestAvailableRevision: revision,
    nodeStatuses: masters.map(({ name }) => statusOn(name)),
    conditions: stuckOn === undefined ? [] : [degraded],
  };
  platform.operators = known([operator], platform.operators.source);
  for (const pod of masters.flatMap((master) => operandOn(master, operator.kind) ?? []))
    pod.revision = currentRevision;
}
