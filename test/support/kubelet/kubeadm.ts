import { describeKubeadmFiles } from '../../../activities/simulator/observations/kubelet.ts';
import type { Observation } from '../../../domain/cluster/observation.ts';
import { known, notOnPlatform, valueOf } from '../../../domain/cluster/reading.ts';
import { kubeletOf, masterOf, observedAt, secondsAfter, unresponsiveNode } from '../observations.ts';

/** Gives the kubelets in an observation the files of a kubeadm master. Each uses its own API server. */
export function withKubeadmKubelets(observation: Observation): Observation {
  Object.assign(observation, { platformName: 'kubeadm', bootstrapSecret: notOnPlatform });
  for (const { name, address } of observation.masters)
    describeKubeadmFiles(kubeletOf(observation, name), address);
  return observation;
}

/** A kubeadm kubelet without a usable credential exits as soon as it starts. */
export function crashLoop(observation: Observation, node: string): void {
  const kubelet = kubeletOf(observation, node);
  masterOf(observation, node).node = known(unresponsiveNode(), `GET nodes/${node}`);
  Object.assign(kubelet.unit, {
    activeState: 'activating',
    subState: 'auto-restart',
    startedAt: secondsAfter(observedAt, -4),
  });
  kubelet.identity = { accepted: 'unknown', detail: 'unable to read client-cert' };
  kubelet.clientFiles = [];
}

/** Leaves only this master in the inventory, while its etcd member still lists the others. */
export function listOnly(observation: Observation, node: string): void {
  observation.masters = [masterOf(observation, node)];
}

export function makeSingleNode(observation: Observation, node: string): void {
  listOnly(observation, node);
  const member = masterOf(observation, node).member!;
  member.members = known(
    valueOf(member.members)!.filter(({ name }) => name === node),
    member.members.source,
  );
}
