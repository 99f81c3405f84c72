import type { MasterObservation, Observation } from '../cluster/observation.ts';
import { valueOf } from '../cluster/reading.ts';
import { platformOf } from '../platform/index.ts';
import { listOf } from '../text.ts';

/**
 * The faults that the repair of a kubelet leaves in place. The runbooks for those faults need a working kubelet, so the
 * repair must not wait for them. They are recorded in the plan parameters, so that a master that fails after the
 * approval still stops the run.
 */
export interface PriorFaults {
  /** The node's etcd member had already failed. */
  etcdWasUnhealthy?: true | undefined;
  /** The other masters whose etcd member had already failed. */
  failedMasters?: string[] | undefined;
  /** The kubelet cannot report to the API yet, so its repair is verified on the node only. */
  cannotReport?: true | undefined;
}

/** `isApiDown`: an API server that has lost etcd can still respond, so the caller may know better than the default. */
export function priorFaultsOf(
  target: MasterObservation | undefined,
  observation: Observation,
  isApiDown = !observation.api.known,
): PriorFaults {
  if (!target) return {};
  const { masters } = observation;
  const isFull = masters.some(({ member }) =>
    valueOf(member?.alarms)?.some(({ type }) => type === 'NOSPACE'),
  );
  // If the API and the target's member are already down, the repair cannot break quorum, whatever the state of the
  // other members.
  const isOutage = isApiDown && hasFailedMember(target);
  const failedMasters = masters
    .filter((other) => other.name !== target.name && (isOutage || hasFailedMember(other)))
    .map(({ name }) => name);
  return {
    ...ownFaultsOf(target, observation),
    ...(failedMasters.length > 0 && { failedMasters }),
    ...((isFull || isApiDown) && { cannotReport: true }),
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

/** Describes the prior faults for approvers. */
export function priorFaultRisks(node: string, { failedMasters, cannotReport }: PriorFaults): string[] {
  const risks: string[] = [];
  if (cannotReport)
    risks.push(
      `Another fault keeps ${node} from reporting to the API, and needs its own repair after this one.`,
    );
  if (failedMasters)
    risks.push(
      `etcd on ${listOf(failedMasters)} is not healthy. If this kubelet was upgraded since its pods started, it may restart etcd on ${node} too.`,
    );
  return risks;
}

export function verificationTitle({ cannotReport }: PriorFaults): string {
  return cannotReport ? 'Verify the repair on the node' : 'Verify that the node is healthy';
}
