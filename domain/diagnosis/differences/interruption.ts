import type { Difference } from '../../cluster/host/differences.ts';
import type { Component, Program } from '../../cluster/host/programs.ts';
import type { MasterObservation, Observation } from '../../cluster/observation.ts';
import { failedWith } from '../../cluster/reading.ts';
import { quorumOf } from '../../cluster/topology.ts';
import { failedContainerOf, mainContainerOf, respondsLocally, secondsSince, unitOf } from '../programs.ts';

/** The kubelet's longest delay before it restarts a container. */
const RECOVERY_SECONDS = 300;

const dependencies: Partial<Record<Program, Component[]>> = {
  'kube-apiserver': ['etcd'],
  'kube-controller-manager': ['etcd', 'kube-apiserver'],
  'kube-scheduler': ['etcd', 'kube-apiserver'],
};

/**
 * Whether something that the readers of this file depend on is down, or has restarted since the edit. They then fail
 * with all kinds of errors for a few minutes, and recover by themselves.
 */
export function wasInterrupted({ readBy, at = '' }: Difference, { masters }: Observation): boolean {
  const isInterrupted = (master: MasterObservation, component: Component) => {
    const { startedAt = '' } = unitOf(master, component) ?? mainContainerOf(master, component) ?? {};
    const hasRestarted =
      Date.parse(startedAt) > Date.parse(at) && secondsSince(startedAt, master) < RECOVERY_SECONDS;
    return hasRestarted || respondsLocally(master, component) === false;
  };
  return readBy
    .flatMap((program) => dependencies[program] ?? [])
    .some((component) => masters.some((master) => isInterrupted(master, component)));
}

/** Whether this master's etcd runs, and so many others are down that no change to its files could restore the quorum. */
export function awaitsOtherMembers(master: MasterObservation, { masters }: Observation): boolean {
  const isRunning = mainContainerOf(master, 'etcd')?.running === true && !failedContainerOf(master, 'etcd');
  const left = masters.filter((one) => !isMemberDown(one));
  return isRunning && left.length < quorumOf(masters.length);
}

function isMemberDown(master: MasterObservation): boolean {
  return failedWith(master.kubelet, 'NoResponse') || mainContainerOf(master, 'etcd')?.running === false;
}
