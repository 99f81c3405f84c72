import type { FailingPod, Observation } from '../../../domain/cluster/observation.ts';
import { known } from '../../../domain/cluster/reading.ts';
import { kubeletOf, masterOf } from '../observations.ts';
import type { Fault } from './faults.ts';

/** Faults that are only visible in the kubelet log of a must-gather. */
export const podFaults: Fault[] = [
  [
    'a static pod stays unresponsive',
    ['StaticPodSilent on master-1'],
    (observation) => logFailingPods(observation, { ...unresponsiveGuard, goesOn: true }),
  ],
  [
    'a pod is crash-looping',
    ['PodsCrashLooping on master-1'],
    (observation) => logFailingPods(observation, crashing('openshift-x/a')),
  ],
];

/** etcd was restarted and has responded since. */
export const unresponsiveGuard: FailingPod = {
  fault: 'health check',
  pod: 'openshift-etcd/etcd-guard-master-1',
  times: 4,
  lastAt: '2026-11-22T11:50:00.000Z',
  goesOn: false,
};

export function crashing(pod: string): FailingPod {
  return { ...unresponsiveGuard, fault: 'crash loop', pod, goesOn: true };
}

export function logFailingPods(observation: Observation, ...failingPods: FailingPod[]): void {
  const { journal, apiFaults } = kubeletOf(observation, 'master-1');
  const log = { journal, apiFaults: apiFaults!, failingPods };
  masterOf(observation, 'master-1').kubeletLog = known(log, 'kubelet_service.log');
}
