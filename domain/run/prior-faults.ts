import type { MasterObservation, Observation } from '../cluster/observation.ts';
import { valueOf } from '../cluster/reading.ts';
import { platformOf } from '../platform/index.ts';
import { listOf } from '../text.ts';

/**
 * The faults that a kubelet's repair leaves in place. Their own runbooks need a working kubelet, so it must not wait for
 * them. They are plan parameters: a master that fails after the approval still stops the run.
 */
export interface PriorFaults {
  /** The node's etcd member had already failed. */
  etcdWasUnhealthy?: true | undefined;
  /** The other masters whose etcd member had already failed. */
  failedMasters?: string[] | undefined;
  /** The kubelet cannot report to the API yet, so its repair is verified on the node only. */
  cannotReport?: true | undefined;
}

export function priorFaultsOf(target: MasterObservation | undefined, observation: Observation): PriorFaults {
  if (!target) return {};
  const { api, masters } = observation;
  const isFull = masters.some(({ member }) =>
    valueOf(member?.alarms)?.some(({ type }) => type === 'NOSPACE'),
  );
  // A member that serves nothing cannot cost the quorum, whatever the state of the others.
  const isOutage = !api.known && hasFailedMember(target);
  const failedMasters = masters
    .filter((other) => other.name !== target.name && (isOutage || hasFailedMember(other)))
    .map(({ name }) => name);
  return {
    ...ownFaultsOf(target, observation),
    ...(failedMasters.length > 0 && { failedMasters }),
    ...((isFull || !api.known) && { cannotReport: true }),
  };
}

function ownFaultsOf(target: MasterObservation, observation: Observation): PriorFaults {
  if (!hasFailedMember(target)) return {};
  if (!platformOf(observation).members.apiServerUsesLocalMember) return { etcdWasUnhealthy: true };
  // After a reboot, no container runs, and the member is only waiting for the kubelet.
  const { manifests = [], runtime } = valueOf(target.kubelet) ?? {};
  const hasStartedPods = runtime === 'silent' || manifests.some(({ runningHash }) => runningHash);
  return hasStartedPods ? { cannotReport: true } : {};
}

function hasFailedMember({ etcd }: MasterObservation): boolean {
  return etcd.known && !etcd.value.healthy;
}

/** What approvers must know. */
export function priorFaultRisks(node: string, { failedMasters, cannotReport }: PriorFaults): string[] {
  return [
    ...(cannotReport
      ? [`Another fault keeps ${node} from reporting to the API, and needs its own repair after this one.`]
      : []),
    ...(failedMasters
      ? [
          `etcd on ${listOf(failedMasters)} is not healthy. If this kubelet was upgraded since its pods started, it may restart etcd on ${node} too.`,
        ]
      : []),
  ];
}

export function verificationTitle({ cannotReport }: PriorFaults): string {
  return cannotReport ? 'Verify the repair on the node' : 'Verify that the node is healthy';
}
