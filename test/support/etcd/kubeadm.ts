import type { EtcdHost, EtcdObservation } from '../../../domain/cluster/etcd/observation.ts';
import { known, notOnPlatform } from '../../../domain/cluster/reading.ts';
import { dataLost, memberRemoved } from './faults.ts';
import { etcdMaster, healthyCluster, knownValue } from './observations.ts';

/** The same fault on master-2 of a kubeadm cluster, where it also makes the Node NotReady. */
export function onKubeadm(observation: EtcdObservation, host: Partial<EtcdHost> = {}): EtcdObservation {
  for (const master of observation.masters)
    Object.assign(master, { certificates: notOnPlatform, machine: known({ state: 'none' }, '') });
  const target = etcdMaster(observation, 'master-2');
  knownValue(target.node).ready = 'Unknown';
  knownValue(target.kubelet).authenticates = false;
  Object.assign(knownValue(target.host), {
    kubeletResponds: true,
    peerUrl: 'https://10.78.0.13:2380',
    ...host,
  });
  const operators = { operator: notOnPlatform, version: notOnPlatform, pools: notOnPlatform };
  return { ...observation, ...operators, platformName: 'kubeadm', remediators: known([], '') };
}

export function stopped(observation: EtcdObservation, node = 'master-2'): EtcdObservation {
  const target = etcdMaster(observation, node);
  target.pod = known({ state: 'absent' }, '');
  knownValue(target.host).manifest = { state: 'quarantined' };
  return observation;
}

/** master-1 and master-2 are fenced, as a restore leaves them until they join. */
export function twoFenced(size: number, removed = ['master-2', 'master-1']): EtcdObservation {
  const observation = healthyCluster(Array.from({ length: size }, (_, index) => `master-${index}`));
  for (const node of ['master-1', 'master-2']) stopped(dataLost(node, observation), node);
  for (const node of removed) memberRemoved(observation, node);
  Object.assign(hostOf(observation, 'master-1'), {
    kubeletResponds: true,
    peerUrl: 'https://10.78.0.12:2380',
  });
  return onKubeadm(observation);
}

export function hostOf(observation: EtcdObservation, node: string): EtcdHost {
  return knownValue(etcdMaster(observation, node).host);
}
